package io.serviceregistry.client.internal.route;

import io.serviceregistry.client.internal.channel.BearerToken;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.client.internal.tls.ClientTlsFiles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The TLS settings and the token of a client, and their replacements for home clusters by name. Thread-safe. */
public final class ClientCredentials {

    /** The credentials of one connection. {@code tls} is null for plaintext, and {@code token} is null if none is sent. */
    record Selection(
            @Nullable ClientTlsContexts tls, @Nullable BearerToken token) {

        /**
         * Returns these credentials, or the JVM's roots and {@code fallbackToken} if they lack required TLS. The token of a plaintext
         * connection is confined to loopback, and a redirect must not release it to any host that has a public certificate.
         */
        Selection withTlsIf(boolean required, @Nullable BearerToken fallbackToken) {
            return required && tls == null
                    ? new Selection(new ClientTlsContexts(ClientTlsFiles.NONE), fallbackToken)
                    : this;
        }
    }

    private final @Nullable ClientTlsContexts tls;
    private final @Nullable BearerToken token;
    private final Map<String, ClientTlsContexts> tlsByCluster = new HashMap<>();
    private final Map<String, BearerToken> tokenByCluster;

    /**
     * Reads the TLS files.
     *
     * @throws IllegalArgumentException if one of them is missing or invalid
     */
    public ClientCredentials(
            @Nullable ClientTlsFiles tls,
            @Nullable BearerToken token,
            Map<String, ClientTlsFiles> tlsByCluster,
            Map<String, BearerToken> tokenByCluster) {
        this.tls = tls == null ? null : new ClientTlsContexts(tls);
        this.token = token;
        this.tokenByCluster = Map.copyOf(tokenByCluster);
        tlsByCluster.forEach((cluster, settings) -> {
            try {
                this.tlsByCluster.put(cluster, new ClientTlsContexts(settings));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("cluster " + cluster + ": " + e.getMessage(), e);
            }
        });
    }

    /** Returns the TLS settings whose files may change. */
    public List<ClientTlsContexts> reloadable() {
        return Stream.concat(Stream.ofNullable(tls), tlsByCluster.values().stream())
                .filter(ClientTlsContexts::mayChange)
                .toList();
    }

    /** Returns the credentials for the cluster that the client was configured with. */
    Selection forFirstCluster() {
        return new Selection(tls, token);
    }

    /** Returns the credentials for a home that the first cluster has named. */
    Selection forHome(String cluster, boolean tlsRequired) {
        return new Selection(tlsByCluster.getOrDefault(cluster, tls), tokenByCluster.getOrDefault(cluster, token))
                .withTlsIf(tlsRequired, tokenByCluster.get(cluster));
    }
}
