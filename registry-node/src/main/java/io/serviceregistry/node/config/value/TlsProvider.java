package io.serviceregistry.node.config.value;

/** The TLS implementation of the client ports. */
public enum TlsProvider {
    JDK,
    BORINGSSL
}
