package io.serviceregistry.client;

/** The {@code tls.mode} setting of a node. The modes are the steps of a rolling migration from plaintext to TLS. */
public enum TlsMode {
    /** The node accepts only plaintext, and connects to its peers in plaintext. */
    OFF,
    /** The node accepts TLS and plaintext, and connects to its peers in plaintext. */
    ACCEPT,
    /** The node accepts TLS and plaintext, and connects to its peers with TLS. */
    PREFER,
    /** The node accepts only TLS, and connects to its peers with TLS. */
    REQUIRED,
    /** A TLS mode added in a newer registry version than this client library supports. */
    UNRECOGNIZED
}
