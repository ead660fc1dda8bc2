package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.BindableService;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.common.ProtocolInstanceImporter;
import io.serviceregistry.node.replication.ConsensusView;
import java.util.List;
import java.util.concurrent.Executor;

/** Creates the gRPC services of the public {@code registry.v1} API, which both the gRPC server and the REST API use. */
public final class PublicGrpcServices {
    private PublicGrpcServices() {}

    /**
     * Returns the gRPC services that expose the given API operations.
     *
     * @param backups runs one task per backup, which blocks until the client has read the backup
     * @param largeResponses builds the responses that would occupy an event loop for too long
     */
    public static List<BindableService> of(
            ApiOperations operations,
            DiagnosticOperations diagnostics,
            AdmissionControl admission,
            ClusterTopology cluster,
            ConsensusView consensus,
            Executor backups,
            Executor largeResponses,
            ProtocolInstanceImporter.DataValidator importValidator) {
        ResponseHeaderMapper headers = new ResponseHeaderMapper(cluster, consensus, admission::foundingId);
        ProtobufInstanceCache instances = new ProtobufInstanceCache();
        LookupResultCache selections = new LookupResultCache(instances);
        WatchResponseMapper watched = new WatchResponseMapper(headers, instances, operations.watches());
        return List.of(
                new RegistrationGrpcService(operations.registrations(), admission, headers, watched::takeBookmarks),
                new BackupImportGrpcService(
                        new ProtocolInstanceImporter(operations, importValidator, largeResponses), headers),
                new DiscoveryGrpcService(
                        operations.discovery(),
                        operations.namespaces(),
                        operations.pastChanges(),
                        operations.watches(),
                        new LookupResponder(largeResponses, selections, headers::of),
                        watched,
                        headers),
                new AdminGrpcService(
                        operations.administration(),
                        operations.overrides(),
                        operations.backups(),
                        backups,
                        cluster,
                        consensus,
                        headers),
                new DiagnosticsGrpcService(diagnostics, operations.consumers(), operations.administration(), headers),
                new AccessGrpcService(operations.granting(), operations.history(), headers),
                new QuotaGrpcService(operations.namespaces(), operations.administration(), headers),
                new TrafficGrpcService(operations.traffic(), operations.administration(), headers),
                new IncidentGrpcService(
                        operations.history(), operations.explainer(), operations.administration(), headers),
                new LockGrpcService(operations.locks(), headers),
                new KeyValueGrpcService(operations.keys(), headers),
                new FederatedReadGrpcService(
                        new FederationGrpcService(operations.remotes(), headers),
                        operations.federation(),
                        new LookupResponder(largeResponses, selections, headers::withCluster),
                        watched));
    }
}
