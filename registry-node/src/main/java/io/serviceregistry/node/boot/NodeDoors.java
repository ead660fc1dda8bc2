package io.serviceregistry.node.boot;

import io.grpc.BindableService;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.consul.ConsulDoor;
import io.serviceregistry.node.dns.DnsServer;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.eureka.EurekaDoor;
import io.serviceregistry.node.eureka.LocalSide;
import io.serviceregistry.node.http.BrowserRules;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.http.ProbeRoutes;
import io.serviceregistry.node.http.prometheus.MetricsRoutes;
import io.serviceregistry.node.http.prometheus.TargetRoutes;
import io.serviceregistry.node.http.rest.RestRoutes;
import io.serviceregistry.node.http.small.SmallRegistryRoutes;
import io.serviceregistry.node.http.ui.UiRoutes;
import io.serviceregistry.node.metrics.CallMeters;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.rpc.CallThreads;
import io.serviceregistry.node.rpc.DirectCalls;
import io.serviceregistry.node.rpc.GrpcServer;
import io.serviceregistry.node.rpc.ObservedService;
import io.serviceregistry.node.rpc.PublicApi;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.UseCases;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.Tls;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Builds a node's protocol servers for clients, which all call the same API operations. Add a new protocol in {@link #openAll}. */
record NodeDoors(
        NodeConfig config,
        Tls tls,
        Rooms rooms,
        Cluster cluster,
        ConsensusView consensus,
        UseCases useCases,
        AdmissionControl gate,
        ResponseBudget responses,
        NodeMetrics metrics,
        Clock clock,
        NodeThreads threads) {
    private static final int SHARE_OF_READ_BACK = 64;

    /** Starts a server, and registers it to be stopped with the node. */
    interface Opener {
        void open(Door door) throws IOException, PortInUseException;
    }

    /** Builds and starts the enabled servers. The gRPC port is listening before any class of the HTTP server is loaded. */
    void openAll(Opener opener) throws IOException, PortInUseException {
        CallMeters calls = new CallMeters(metrics);
        List<BindableService> api = PublicApi.of(useCases, gate, cluster, consensus, threads.backups(), threads.rpc());
        opener.open(new GrpcServer(
                Listener.forClients(config, tls, rooms),
                api.stream()
                        .<BindableService>map(service -> new ObservedService(service, calls, clock))
                        .toList(),
                config.limits(),
                gate,
                responses,
                new CallThreads(threads.rpcRenewals(), threads.rpc(), useCases.registrations()::pendingWrites)));
        List<Door> doors = new ArrayList<>();
        HttpPorts http = new HttpPorts(config, tls, rooms);
        http.add(() -> routes(api));
        http.add(config.consul().door(), () -> {
            ConsulDoor consul = consul();
            doors.add(consul);
            return consul.routes();
        });
        if (config.eureka().door().enabled()) {
            EurekaDoor eureka = eureka();
            http.add(config.eureka().door(), () -> eureka.routes(threads.rpc()));
            doors.add(eureka);
        }
        doors.addAll(
                http.servers(List.of(new BrowserRules(cluster, tls.mode()), new BudgetedResponses(responses)), calls));
        if (config.dns().door().enabled()) {
            doors.add(dns(calls));
        }
        for (Door door : doors) {
            opener.open(door);
        }
    }

    private Door dns(CallMeters calls) {
        return new DnsServer(
                Listener.forDoor(config, config.dns().door(), tls, rooms),
                responses,
                config.dns(),
                config.self().http().orElse(config.self().grpc()).host(),
                useCases.discovery(),
                calls,
                clock,
                new Random(new SecureRandom().nextLong()),
                new SecureRandom(),
                threads.pages());
    }

    private List<HttpRoutes> routes(List<BindableService> api) {
        return List.of(
                new ProbeRoutes(useCases.administration()::self),
                new MetricsRoutes(useCases.administration(), metrics::scrape, threads.pages()),
                new TargetRoutes(useCases.discovery(), threads.pages()),
                new RestRoutes(new DirectCalls(api, maxReadBack()), cluster.id(), threads.rpc(), new SecureRandom()),
                new SmallRegistryRoutes(
                        useCases.registrations(),
                        useCases.discovery(),
                        useCases.administration()::self,
                        new Random(new SecureRandom().nextLong())),
                new UiRoutes(cluster, tls.mode()));
    }

    private ConsulDoor consul() {
        return new ConsulDoor(
                config.consul(),
                config.watch().maxWatches(),
                new ConsulDoor.Surroundings(
                        useCases,
                        gate,
                        cluster,
                        consensus,
                        clock,
                        task -> NodeThreads.named(config.node().id() + '-' + task),
                        new Random(new SecureRandom().nextLong())));
    }

    private EurekaDoor eureka() {
        LocalSide local = new LocalSide(
                cluster.configuredId(),
                config.eureka().door().namespace(),
                useCases,
                () -> consensus.isLeaderReady() ? consensus.readyTerm() : 0,
                clock);
        return new EurekaDoor(
                config.eureka().peers(), local, NodeThreads.named(config.node().id() + "-eureka"));
    }

    /**
     * Returns the maximum encoded size of a response that the REST API converts to JSON. Each thread may convert one at a time, and
     * together they must leave most of the heap to the registry.
     */
    private static int maxReadBack() {
        return (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / SHARE_OF_READ_BACK);
    }
}
