package io.serviceregistry.node.rpc;

import io.grpc.BindableService;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.door.HeaderMapper;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.UseCases;
import java.util.List;
import java.util.concurrent.Executor;

/** The methods of {@code registry.v1}, for whichever door. */
public final class PublicApi {
    private PublicApi() {}

    /**
     * Puts use cases behind the schema.
     *
     * @param backups each task writes one backup, and blocks for as long as its caller reads
     * @param largeAnswers makes what would keep the thread of a connection for long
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
