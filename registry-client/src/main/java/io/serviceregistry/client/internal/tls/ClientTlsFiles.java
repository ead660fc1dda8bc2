package io.serviceregistry.client.internal.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The PEM files of a client. {@code roots} is null for the JVM's trust store, and the others are null without a client certificate. */
public record ClientTlsFiles(
        @Nullable Path roots,
        @Nullable Path certificate,
        @Nullable Path key) {
    public static final ClientTlsFiles NONE = new ClientTlsFiles(null, null, null);

    @Override
    public String toString() {
        return "TLS trusting " + (roots == null ? "the JVM's roots" : roots)
                + (certificate == null ? "" : ", with client certificate " + certificate);
    }
}
