package io.serviceregistry.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How a node uses TLS, on all its ports.
 *
 * @param mode what it takes and dials
 * @param certificateExpiresAt when its certificate, or a CA that it depends on, expires; null without one
 * @param plaintextBeyondLoopback true when it says that it takes plaintext at an address that is not loopback
 */
public record TlsStatus(TlsMode mode, @Nullable Instant certificateExpiresAt, boolean plaintextBeyondLoopback) {
    /** Also that of a node of a release without TLS, wherever it listens. */
    public static final TlsStatus OFF = new TlsStatus(TlsMode.OFF, null, false);
}
