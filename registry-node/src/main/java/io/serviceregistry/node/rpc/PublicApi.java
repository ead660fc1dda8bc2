package io.serviceregistry.node.rpc;

import io.grpc.BindableService;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.door.HeaderMapper;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.UseCases;
import java.util.List;
import java.util.concurrent.Executor;

/** Creates the gRPC services of the public {@code registry.v1} API, which both the gRPC server and the REST API use. */
public final class PublicApi {
    private PublicApi() {}

    /**
     * Returns the gRPC services that expose the given API operations.
     *
     * @param backups runs one task per backup, which blocks until the client has read the backup
     * @param largeAnswers builds the responses that would occupy an event loop for too long
     */
    public static List<BindableService> of(
            UseCases useCases,
            AdmissionControl gate,
            Cluster cluster,
            ConsensusView consensus,
            Executor backups,
            Executor largeAnswers) {
        HeaderMapper headers = new HeaderMapper(cluster, consensus, gate::foundingId);
        return List.of(
                new RegistrationGrpcService(useCases.registrations(), gate, headers),
                new DiscoveryGrpcService(
                        useCases.discovery(),
                        useCases.namespaces(),
                        useCases.pastChanges(),
                        useCases.watches(),
                        largeAnswers,
                        headers),
                new AdminGrpcService(
                        useCases.administration(),
                        useCases.overrides(),
                        useCases.backups(),
                        backups,
                        cluster,
                        consensus,
                        headers),
                new AccessGrpcService(useCases.granting(), useCases.history(), headers));
    }
}
