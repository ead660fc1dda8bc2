package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.benchmark.health.ProbeTargetServer;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.client.lock.RegistrySession;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Short-lived clients, health checks, status overrides, and a service that changes every second. */
final class BackgroundWorkloads {
    /** Exists in both clusters, so that a stream never waits long for a change. */
    static final String CHANGING_SERVICE = "changing";

    private static final int PROBED_INSTANCES = 20;
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final String UNUSED_ENDPOINT = "http://127.0.0.1:8080";

    private BackgroundWorkloads() {}

    static void start(SoakClusters clusters, RegistryClient operator, PacedWorkloads workloads) throws IOException {
        RegistryCluster local = clusters.local().cluster();
        for (RegistryCluster cluster : List.of(local, clusters.remote().cluster())) {
            Registration changing = workloads
                    .connect(cluster.client())
                    .keepRegistered(InstanceSpec.of(CHANGING_SERVICE, "only", UNUSED_ENDPOINT));
            workloads.start(
                    cluster.id() + " weight changes",
                    1,
                    number -> changing.updateWeight(InstanceSpec.DEFAULT_WEIGHT * (1 + number % 10))
                            .join());
        }

        ProbeTargetServer target = new ProbeTargetServer();
        workloads.onClose(target::close);
        for (int i = 0; i < PROBED_INSTANCES; i++) {
            operator.register(InstanceSpec.of("probed", "i-" + i, target.endpoint())
                    .withLease(LeasePolicy.withoutTtl())
                    .withChecks(List.of(Check.probed("http", Probe.http("/" + i)))));
        }
        workloads.track("health checks", target::probes);
        workloads.start("overrides and history", 10, number -> {
            InstanceSelection one = InstanceSelection.in(InstanceKey.DEFAULT_NAMESPACE)
                    .withService("probed")
                    .withInstanceId("i-" + number % PROBED_INSTANCES);
            operator.drain(Drain.of(one)
                    .withStatus(EffectiveStatus.OUT_OF_SERVICE)
                    .withReason("maintenance")
                    .withOwner("soak")
                    .withIfAvailable(false));
            operator.undrain(one);
            var history = AdminCalls.of(operator)
                    .call(
                            IncidentServiceGrpc.getSearchHistoryMethod(),
                            SearchHistoryRequest.newBuilder()
                                    .setService("probed")
                                    .build());
            PacedWorkloads.expect(history.getEntriesCount() > 0, "no history");
        });
        workloads.start(
                "short-lived clients",
                10,
                number -> runShortLivedClient(local, local.ids(), operator, "job-" + number));
        for (String id : local.replicaIds()) {
            workloads.start(
                    id + " short-lived clients",
                    10,
                    number -> runShortLivedClient(local, List.of(id), operator, id + "-job-" + number));
        }
    }

    /** Uses a token, connections, a service and a session that never recur. The instance is left to expire, as after a crash. */
    private static void runShortLivedClient(
            RegistryCluster cluster, List<String> nodes, RegistryClient operator, String name) {
        Token token = Token.generate(name);
        Rule rule = Rules.parse("register,discover,lock,kv-write:" + name);
        AdminCalls.of(operator)
                .call(
                        AccessServiceGrpc.getSetGrantMethod(),
                        token.grant(List.of(rule)).build());
        try (RegistryClient client = cluster.credentials()
                        .withToken(token.text())
                        .clientBuilder()
                        .addresses(nodes.stream().map(cluster::address).toList())
                        .name(name)
                        .build();
                RegistrySession session = client.locks().openSession(name, TIMEOUT)) {
            client.register(InstanceSpec.of(name, "only", UNUSED_ENDPOINT)
                    .withLease(LeasePolicy.ofTtl(SHORT_TTL).withRemoveAfter(SHORT_TTL)));
            client.kv().putEphemeral(name, new byte[100], session);
            client.watch(WatchQuery.of(name)).awaitSynced(TIMEOUT);
        } finally {
            AdminCalls.of(operator)
                    .call(
                            AccessServiceGrpc.getRevokeGrantMethod(),
                            RevokeGrantRequest.newBuilder().setWho(token.who()).build());
        }
    }
}
