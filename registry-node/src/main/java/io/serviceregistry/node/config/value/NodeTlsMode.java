package io.serviceregistry.node.config.value;

import java.util.Locale;

/** The stages of a rolling migration from plaintext to TLS, for all ports of a node. Nodes in adjacent stages can communicate. */
public enum NodeTlsMode {
    /** Accepts only plaintext, and connects to other nodes in plaintext. */
    OFF,
    /** Accepts plaintext and TLS, and connects to other nodes in plaintext. */
    ACCEPT,
    /** Accepts plaintext and TLS, and connects to other nodes with TLS, never falling back to plaintext. */
    PREFER,
    /** Accepts only TLS, and connects to other nodes with TLS. */
    REQUIRED;

    public boolean acceptsPlaintext() {
        return this != REQUIRED;
    }

    public boolean acceptsTls() {
        return this != OFF;
    }

    public boolean dialsTls() {
        return this == PREFER || this == REQUIRED;
    }

    /** Returns the name as it is written in the configuration. */
    public String configValue() {
        return name().toLowerCase(Locale.ROOT);
    }
}
