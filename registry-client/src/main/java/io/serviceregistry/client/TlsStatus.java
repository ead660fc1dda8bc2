package io.serviceregistry.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The TLS status of a node, which covers all its ports.
 *
 * @param mode whether the node accepts and opens TLS or plaintext connections
 * @param certificateExpiresAt the earliest expiry of the node's certificate and its CA certificates, or null if it has no certificate
 * @param plaintextBeyondLoopback true if the node reports that it accepts plaintext on a non-loopback address
 */
public record TlsStatus(TlsMode mode, @Nullable Instant certificateExpiresAt, boolean plaintextBeyondLoopback) {
    /** The status of a node without TLS. Also used for node versions that predate TLS support, whichever address they listen on. */
    public static final TlsStatus OFF = new TlsStatus(TlsMode.OFF, null, false);
}
