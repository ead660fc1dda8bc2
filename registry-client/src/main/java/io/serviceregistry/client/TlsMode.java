package io.serviceregistry.client;

/** A node's {@code tls.mode}: the steps from plaintext to TLS. */
public enum TlsMode {
    /** Takes and dials plaintext. */
    OFF,
    /** Takes both, dials plaintext. */
    ACCEPT,
    /** Takes both, dials TLS. */
    PREFER,
    /** Takes and dials TLS. */
    REQUIRED,
    /** A mode newer than this library. */
    UNRECOGNIZED
}
