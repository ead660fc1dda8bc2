package io.serviceregistry.client.internal.route;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.internal.channel.BearerToken;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The TLS settings and the token of a client, and their replacements for home clusters by name. Thread-safe. */
public final class ClientCredentials {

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
            @Nullable ClientTls tls,
            @Nullable BearerToken token,
            Map<String, ClientTls> tlsByCluster,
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

    /** Returns the TLS settings for a cluster, or null for plaintext. If TLS is required but not configured, the JVM's roots are trusted. */
    @Nullable
    ClientTlsContexts tlsFor(String cluster, boolean required) {
        ClientTlsContexts configured = tlsByCluster.getOrDefault(cluster, tls);
        return configured == null && required ? new ClientTlsContexts(ClientTls.trustingJvmRoots()) : configured;
    }

    @Nullable
    BearerToken tokenFor(String cluster) {
        return tokenByCluster.getOrDefault(cluster, token);
    }
}
