package io.serviceregistry.node.door;

import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.tls.TlsStatus;
import java.util.Map;

/**
 * Converts a node's TLS status to and from the message of the public API. A missing mode, from a release without TLS support, is read as
 * {@code OFF}.
 */
final class TlsStatusMapper {
    private static final String PREFIX = "TLS_MODE_";
    private static final Map<TlsMode, io.serviceregistry.proto.v1.TlsMode> TO_SCHEMA =
            EnumPairs.toSchema(TlsMode.class, io.serviceregistry.proto.v1.TlsMode.class, PREFIX);
    private static final Map<io.serviceregistry.proto.v1.TlsMode, TlsMode> FROM_SCHEMA =
            EnumPairs.fromSchema(TlsMode.class, io.serviceregistry.proto.v1.TlsMode.class, PREFIX);

    private TlsStatusMapper() {}

    static io.serviceregistry.proto.v1.TlsStatus toSchema(TlsStatus status) {
        return io.serviceregistry.proto.v1.TlsStatus.newBuilder()
                .setMode(EnumPairs.of(TO_SCHEMA, status.mode()))
                .setCertificateExpiresAtMillis(status.expiresAtMillis())
                .setPlaintextBeyondLoopback(status.plaintextBeyondLoopback())
                .build();
    }

    static TlsStatus fromSchema(io.serviceregistry.proto.v1.TlsStatus status) {
        return new TlsStatus(
                FROM_SCHEMA.getOrDefault(status.getMode(), TlsMode.OFF),
                status.getCertificateExpiresAtMillis(),
                status.getPlaintextBeyondLoopback());
    }
}
