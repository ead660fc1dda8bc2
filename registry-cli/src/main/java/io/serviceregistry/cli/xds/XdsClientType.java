package io.serviceregistry.cli.xds;

import java.util.Locale;

/** The implementations of xDS whose bootstrap files differ. All but {@link #ENVOY} are the gRPC library of a language. */
public enum XdsClientType {
    JAVA,
    NODE,
    /** Also C++, Ruby and PHP, which use the same core library. */
    PYTHON,
    GO,
    ENVOY;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
