package io.serviceregistry.node.mapper;

import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.net.tls.NodeTlsStatus;
import java.util.Map;

/**
 * Converts a node's TLS status to and from the message of the public API. A missing mode, from a release without TLS support, is read as
 * {@code OFF}.
 */
final class TlsStatusMapper {
    private static final String PREFIX = "TLS_MODE_";
    private static final Map<NodeTlsMode, io.serviceregistry.proto.v1.TlsMode> TO_SCHEMA =
            ProtoEnumMapper.toSchema(NodeTlsMode.class, io.serviceregistry.proto.v1.TlsMode.class, PREFIX);
    private static final Map<io.serviceregistry.proto.v1.TlsMode, NodeTlsMode> FROM_SCHEMA =
            ProtoEnumMapper.fromSchema(NodeTlsMode.class, io.serviceregistry.proto.v1.TlsMode.class, PREFIX);

    private TlsStatusMapper() {}

    static io.serviceregistry.proto.v1.TlsStatus toSchema(NodeTlsStatus status) {
        return io.serviceregistry.proto.v1.TlsStatus.newBuilder()
                .setMode(ProtoEnumMapper.of(TO_SCHEMA, status.mode()))
                .setCertificateExpiresAtMillis(status.expiresAtMillis())
                .setPlaintextBeyondLoopback(status.plaintextBeyondLoopback())
                .build();
    }

    static NodeTlsStatus fromSchema(io.serviceregistry.proto.v1.TlsStatus status) {
        return new NodeTlsStatus(
                FROM_SCHEMA.getOrDefault(status.getMode(), NodeTlsMode.OFF),
                status.getCertificateExpiresAtMillis(),
                status.getPlaintextBeyondLoopback());
    }
}
