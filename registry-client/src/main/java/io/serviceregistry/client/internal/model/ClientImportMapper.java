package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.ProtocolInstance;
import io.serviceregistry.proto.v1.ImportInstanceRequest;
import io.serviceregistry.proto.v1.ImportInstanceResponse;
import java.util.Optional;

/** Converts the messages of {@code BackupImportService}. */
public final class ClientImportMapper {

    private ClientImportMapper() {}

    public static ImportInstanceRequest.Builder request(ProtocolInstance instance) {
        return ImportInstanceRequest.newBuilder()
                .setInstance(io.serviceregistry.proto.v1.ProtocolInstance.newBuilder()
                        .setSpec(ClientInstanceMapper.toWire(instance.spec()))
                        .setProtocol(instance.protocol())
                        .setDocument(instance.document()))
                .setIfLeaseId(instance.leaseId());
    }

    /** Returns the namespace whose home serves an import. A Consul node belongs to the namespace of its services. */
    public static String namespace(ProtocolInstance instance) {
        return instance.spec().key().namespace().replaceFirst("^_consul\\.", "");
    }

    public static Optional<ProtocolInstance> findStored(ImportInstanceResponse response) {
        var stored = response.getStored();
        return response.hasStored()
                ? Optional.of(new ProtocolInstance(
                        ClientInstanceMapper.spec(stored.getSpec()),
                        stored.getProtocol(),
                        stored.getDocument(),
                        response.getLeaseId()))
                : Optional.empty();
    }
}
