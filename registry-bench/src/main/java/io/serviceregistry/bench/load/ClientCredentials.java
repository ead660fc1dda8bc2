package io.serviceregistry.bench.load;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The TLS trust roots and the bearer token with which a client connects to the cluster.
 *
 * @param roots a PEM file of CA certificates, or empty for plaintext
 * @param token empty for an anonymous client
 */
public record ClientCredentials(Optional<Path> roots, String token) {
    public static final ClientCredentials NONE = new ClientCredentials(Optional.empty(), "");

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Reads a token from a file. */
    public static String readToken(Path file) throws IOException {
        String token;
        try {
            token = TextFileReader.read(file).strip();
        } catch (InvalidTextException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        // Rejects a quoted token, JSON, or a variable assignment.
        if (!token.matches("(?![\"'{]|\\w*TOKEN=[^=])[!-~]+")) {
            throw new IOException(file + " (expected: one token, and nothing else)");
        }
        return token;
    }

    public ClientCredentials withToken(String newToken) {
        return new ClientCredentials(roots, newToken);
    }

    public RegistryClient.Builder clientBuilder() {
        RegistryClient.Builder clientBuilder = RegistryClient.builder();
        roots.map(ClientTls::trusting).ifPresent(clientBuilder::tls);
        return token.isEmpty() ? clientBuilder : clientBuilder.token(() -> token);
    }

    /** Returns the gRPC interceptors that attach the token to each call; empty if there is no token. */
    public List<ClientInterceptor> interceptors() {
        if (token.isEmpty()) {
            return List.of();
        }
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token);
        return List.of(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    ChannelCredentials transport() {
        return Unchecked.get(() -> roots.isEmpty()
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(roots.get().toFile())
                        .build());
    }

    @Override
    public String toString() {
        return (roots.isEmpty() ? "plaintext" : "TLS") + (token.isEmpty() ? "" : " with a token");
    }
}
