package io.serviceregistry.cli.apply;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.model.ClientInstanceMapper;
import io.serviceregistry.proto.v1.BackupImportServiceGrpc;
import io.serviceregistry.proto.v1.ImportInstanceRequest;
import io.serviceregistry.proto.v1.ImportInstanceResponse;
import io.serviceregistry.proto.v1.ProtocolInstance;
import java.util.Optional;

/** Imports the instances of the Consul and Eureka APIs from a backup, with their identity in that protocol. */
public final class InstanceImporter {

    private final AdminCalls admin;

    public InstanceImporter(RegistryClient client) {
        this.admin = AdminCalls.of(client);
    }

    /** Registers an instance, unless the stored one has another lease. A lease id of 0 requires that there is none. */
    public void write(ProtocolInstanceResource instance) {
        send(instance, false);
    }

    /** Validates an instance, and returns the stored one that it would replace. Writes nothing. */
    public Optional<ProtocolInstanceResource> preview(ProtocolInstanceResource instance) {
        ImportInstanceResponse response = send(instance, true);
        if (!response.hasStored()) {
            return Optional.empty();
        }
        ProtocolInstance stored = response.getStored();
        return Optional.of(new ProtocolInstanceResource(
                ClientInstanceMapper.spec(stored.getSpec()),
                stored.getProtocol(),
                stored.getDocument(),
                response.getLeaseId()));
    }

    private ImportInstanceResponse send(ProtocolInstanceResource instance, boolean dryRun) {
        var request = ImportInstanceRequest.newBuilder()
                .setInstance(ProtocolInstance.newBuilder()
                        .setSpec(ClientInstanceMapper.toWire(instance.spec()))
                        .setProtocol(instance.protocol())
                        .setDocument(instance.document()))
                .setIfLeaseId(instance.leaseId())
                .setDryRun(dryRun);
        // A Consul node belongs to the namespace of its services.
        String namespace = instance.spec().key().namespace().replaceFirst("^_consul\\.", "");
        return admin.inHomeOf(namespace).call(BackupImportServiceGrpc.getImportInstanceMethod(), request.build());
    }
}
