package io.serviceregistry.bench.load;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What a caller needs to be let in.
 *
 * @param roots PEM; without them he speaks plaintext
 * @param token empty for an anonymous caller
 */
public record Credentials(Optional<Path> roots, String token) {
    public static final Credentials NONE = new Credentials(Optional.empty(), "");

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Reads a token, also as editors and shells of Windows write it. */
    static String tokenIn(Path file) throws IOException {
        // A token is ASCII: without the mark of the byte order and the zeros, UTF-16 is the same text.
        String token = Files.readString(file, StandardCharsets.ISO_8859_1)
                .replaceAll("^(\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF)|\\x00", "")
                .strip();
        if (!token.matches("(?![\"'{]|\\w*TOKEN=[^=])[!-~]+")) { // not in quotes, JSON or an assignment
            throw new IOException(file + " (expected: one token, and nothing else)");
        }
        return token;
    }

    /** The same with another token. */
    public Credentials with(String newToken) {
        return new Credentials(roots, newToken);
    }

    /** A client of the library that has them. */
    public RegistryClient.Builder client() {
        RegistryClient.Builder client = RegistryClient.builder();
        roots.map(ClientTls::trusting).ifPresent(client::tls);
        return token.isEmpty() ? client : client.token(() -> token);
    }

    /** What adds the token to each call. */
    public List<ClientInterceptor> bearer() {
        if (token.isEmpty()) {
            return List.of();
        }
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token);
        return List.of(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    ChannelCredentials transport() {
        try {
            return roots.isEmpty()
                    ? InsecureChannelCredentials.create()
                    : TlsChannelCredentials.newBuilder()
                            .trustManager(roots.get().toFile())
                            .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return (roots.isEmpty() ? "plaintext" : "TLS") + (token.isEmpty() ? "" : " with a token");
    }
}
