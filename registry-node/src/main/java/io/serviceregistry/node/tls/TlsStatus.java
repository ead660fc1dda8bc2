package io.serviceregistry.node.tls;

import io.serviceregistry.node.config.TlsMode;

/**
 * How a node uses TLS.
 *
 * @param expiresAtMillis the wall time at which its certificate or a CA that it depends on expires; 0 without one
 * @param plaintextBeyondLoopback whether other machines may reach it in plaintext
 */
public record TlsStatus(TlsMode mode, long expiresAtMillis, boolean plaintextBeyondLoopback) {
    /** Of a node that says nothing of it. */
    public static final TlsStatus OFF = new TlsStatus(TlsMode.OFF, 0, false);
}
