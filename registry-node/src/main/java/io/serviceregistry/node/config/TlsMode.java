package io.serviceregistry.node.config;

import java.util.Locale;

/** The steps from plaintext to TLS, for all ports of a node. Nodes that are one step apart work together. */
public enum TlsMode {
    /** Takes and dials plaintext. */
    OFF,
    /** Takes both, dials plaintext. */
    ACCEPT,
    /** Takes both, dials TLS and never falls back. */
    PREFER,
    /** Takes and dials TLS. */
    REQUIRED;

    static TlsMode parse(String key, String text) {
        for (TlsMode mode : values()) {
            if (mode.name().equalsIgnoreCase(text)) {
                return mode;
            }
        }
        if (text.equalsIgnoreCase("false")) {
            return OFF; // tools that read YAML 1.1 write "off" back so
        }
        throw new ConfigException(key, text, "off, accept, prefer or required");
    }

    public boolean takesPlaintext() {
        return this != REQUIRED;
    }

    public boolean takesTls() {
        return this != OFF;
    }

    public boolean dialsTls() {
        return this == PREFER || this == REQUIRED;
    }

    /** As in a configuration. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
