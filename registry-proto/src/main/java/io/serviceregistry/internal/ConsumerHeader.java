package io.serviceregistry.internal;

import io.grpc.Metadata;

/** The gRPC header that changes how a caller appears among the consumers of a service. It has no effect on permissions. */
public final class ConsumerHeader {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("registry-consumer", Metadata.ASCII_STRING_MARSHALLER);

    /** The value for a node of another cluster that mirrors a namespace. */
    public static final String FEDERATION = "federation";

    /** The value for an administrative tool, which is not listed. */
    public static final String NONE = "none";

    private ConsumerHeader() {}
}
