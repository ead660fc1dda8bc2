package io.serviceregistry.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.SimKubeApiServer.Outcome;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.sync.CopyDirectionLoop;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.node.testkit.SeededProperty;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Checks the {@link MeshInvariants} after every write, while instances come and go on shared hosts. Half of the runs start from the objects
 * of release 1.2.0. Each run has its own latency of writes, and the watch is late too.
 */
class MeshExportSimulation {
    private static final int CHURN_TICKS = 300;

    @Test
    void removalsAreAsPromptAsAdditionsAtAnyLatency() {
        SeededProperty.check(MeshExportSimulation.class, 10, seed -> new Run(seed, false).run());
    }

    @Test
    void failingWritesAndRestartsLoseNoEndpoint() {
        SeededProperty.check(MeshExportSimulation.class, 10, seed -> new Run(seed, true).run());
    }

    private static final class Run {
        private final SimExportBridge bridge = new SimExportBridge(Duration.ZERO);
        private final ObjectNode service = SimExportBridge.service("orders");
        private final Map<KubeResource, MeshInvariants> invariants = new EnumMap<>(KubeResource.class);
        private final SplittableRandom random;
        private final boolean faulty;
        private final Duration maxLatency;
        private final int hosts;
        private final int usualPortPercent;
        private int failurePercent;
        private int registrations;

        Run(long seed, boolean faulty) {
            this.random = new SplittableRandom(seed);
            this.faulty = faulty;
            this.maxLatency = Duration.ofMillis(pick(List.of(200, 1_000, 2_500, 12_000)));
            this.hosts = random.nextInt(20) == 0 ? 200 : pick(List.of(1, 2, 4, 8, 16));
            this.usualPortPercent = hosts > 100 ? 95 : pick(List.of(30, 70, 95));
            this.failurePercent = faulty ? pick(List.of(5, 20, 50)) : 0;
        }

        void run() {
            setUp();
            bridge.start();
            settle();
            int changePercent = hosts > 100 ? 5 : pick(List.of(5, 20, 60));
            for (int tick = 0; tick < CHURN_TICKS; tick++) {
                if (random.nextInt(100) < changePercent) {
                    change();
                    invariants.values().forEach(MeshInvariants::instancesChanged);
                }
                if (faulty && random.nextInt(100) == 0) {
                    bridge.start();
                }
                tick();
            }
            failurePercent = 0;
            settle();
        }

        private void setUp() {
            service.withObject("/metadata/annotations")
                    .put(KubeMarks.SERVICE_ENTRY, "true")
                    .put(KubeMarks.ISTIO_EXPORT_TO, ".");
            bridge.kube.put(KubeResource.SERVICES, service);
            IntStream.range(0, 2 * hosts).forEach(any -> register(newKey(), randomHost()));
            if (random.nextBoolean()) {
                ReleasedExport.store(bridge);
            }
            for (KubeResource resource : List.of(KubeResource.ENDPOINT_SLICES, KubeResource.SERVICE_ENTRIES)) {
                invariants.put(resource, new MeshInvariants(bridge, resource));
            }
            bridge.kube.observer = (resource, before, after) -> {
                if (resource != KubeResource.SERVICES) {
                    bridge.trace(() -> after == null
                            ? "deleted " + before.at("/metadata/name")
                            : after.at("/metadata/name") + " " + after.at("/metadata/annotations") + " "
                                    + ListedSocket.of(after));
                    invariants.get(resource).checkWrite(before, after);
                }
            };
            bridge.kube.latency =
                    () -> maxLatency.multipliedBy(random.nextInt(50, 101)).dividedBy(100);
            // Shorter than the pause after a lost response, in which the bridge expects the watch to show the outcome.
            bridge.kube.watchLag = () -> Duration.ofMillis(random.nextInt(800));
            bridge.kube.outcome = object -> random.nextInt(100) < failurePercent
                    ? pick(List.of(Outcome.REJECTED, Outcome.REJECTED, Outcome.UNAVAILABLE, Outcome.RESPONSE_LOST))
                    : Outcome.STORED;
        }

        private void change() {
            List<Instance> instances = bridge.instances();
            if (instances.isEmpty()) {
                register(newKey(), randomHost());
                return;
            }
            Instance instance = pick(instances);
            String host = instance.spec().endpoints().get(0).uri().replaceAll("^http://|:[0-9]+$", "");
            switch (random.nextInt(8)) {
                case 0 -> register(newKey(), host); // restarts before its old lease has ended
                case 1 -> register(instance.key(), host);
                case 2 -> bridge.deregister(instance.key());
                case 3, 4 -> {
                    register(newKey(), randomHost());
                    bridge.deregister(instance.key());
                }
                case 5 -> toggleDrain(instance);
                case 6 -> instances.stream().limit(8).forEach(this::toggleDrain);
                default -> {
                    service.withObject("/spec/ports/0").put("appProtocol", pick(List.of("", "http")));
                    bridge.kube.put(KubeResource.SERVICES, service);
                }
            }
        }

        private void toggleDrain(Instance instance) {
            bridge.register(instance.spec(), instance.healthy() ? EffectiveStatus.DRAINING : EffectiveStatus.UP);
        }

        private void register(InstanceKey key, String host) {
            InstanceSpec spec = InstanceSpec.of(key).withEndpoint("http", "http://" + host + ':' + port(8000));
            bridge.register(
                    random.nextInt(100) < usualPortPercent
                            ? spec.withEndpoint("metrics", "http://" + host + ':' + port(9100))
                            : spec,
                    random.nextInt(5) == 0 ? EffectiveStatus.DRAINING : EffectiveStatus.UP);
        }

        private void tick() {
            bridge.run(SimExportBridge.TICK);
            // The running batch and the next one. Each has two phases if it replaces all ready endpoints.
            Duration limit =
                    maxLatency.plus(SimExportBridge.TICK.multipliedBy(2)).multipliedBy(4);
            boolean inSync = bridge.monitor().findUnreadyReason().isEmpty();
            invariants.forEach((resource, each) -> {
                if (!faulty) {
                    assertThat(each.removalDelay())
                            .as("removal from %s", resource)
                            .isLessThanOrEqualTo(limit);
                    assertThat(each.additionDelay())
                            .as("addition to %s", resource)
                            .isLessThanOrEqualTo(limit);
                }
                if (inSync) {
                    assertThat(each.deadAddressAge())
                            .as("a dead address in %s while in sync", resource)
                            .isLessThanOrEqualTo(CopyDirectionLoop.MAX_LAG.plusSeconds(1));
                }
            });
        }

        /** Runs until the bridge is in sync, and has stopped writing for longer than its longest backoff. */
        private void settle() {
            bridge.run(Duration.ofSeconds(1));
            for (int tick = 0; tick < 20_000 && !isIdle(); tick++) {
                tick();
            }
            assertThat(isIdle()).as("idle; log: %s", bridge.log).isTrue();
            invariants.values().forEach(MeshInvariants::checkSettled);
        }

        private boolean isIdle() {
            return bridge.monitor().findUnreadyReason().isEmpty() && bridge.kube.isQuietFor(Duration.ofSeconds(16));
        }

        private InstanceKey newKey() {
            return InstanceKey.of("default/orders", "o" + random.nextInt(10) + '-' + registrations++);
        }

        private String randomHost() {
            int number = 1 + random.nextInt(hosts);
            return random.nextInt(20) == 0 ? "[2001:db8::" + number + ']' : "192.0.2." + number;
        }

        private int port(int usual) {
            return random.nextInt(100) < usualPortPercent ? usual : usual + random.nextInt(3);
        }

        private <T> T pick(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }
    }
}
