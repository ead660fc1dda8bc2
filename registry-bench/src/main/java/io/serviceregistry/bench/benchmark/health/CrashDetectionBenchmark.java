package io.serviceregistry.bench.benchmark.health;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.report.ResultTable;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures the time from the crash of an instance until a watch of healthy instances drops it. The client library renews the instances. A
 * crash stops the renewals and closes the instance's port, which is all that the registry sees of a killed process. Single-use.
 */
final class CrashDetectionBenchmark implements WatchListener {

    private static final String SERVICE = "crashing";

    /** The length of the warm-up, and of the period over which the crashes are spread. It covers several renewal intervals. */
    private static final Duration PERIOD = Duration.ofSeconds(15);

    private static final Probe FAST_PROBE =
            Probe.tcp().withInterval(Duration.ofSeconds(1)).withFailures(1);

    private static final List<Setting> SETTINGS = List.of(
            new Setting("default TTL of 15 s", LeasePolicy.DEFAULT, List.of()),
            new Setting("TTL of 3 s", LeasePolicy.ofTtl(Duration.ofSeconds(3)), List.of()),
            new Setting(
                    "TCP check every second, 1 failure",
                    LeasePolicy.DEFAULT,
                    List.of(Check.probed("tcp", FAST_PROBE))));

    private record Setting(String name, LeasePolicy lease, List<Check> checks) {}

    private record Victim(Setting setting, Registration registration, ProbeTargetServer port) {

        InstanceKey key() {
            return registration.spec().key();
        }
    }

    private final List<Victim> victims = new ArrayList<>();
    private final Map<InstanceKey, Long> crashedNanos = new ConcurrentHashMap<>();
    private final Map<InstanceKey, Long> leftNanos = new ConcurrentHashMap<>();

    /** Crashes the given number of instances with each setting. Throws {@link IllegalStateException} if a live instance is dropped. */
    ResultTable run(RegistryCluster cluster, int crashes) {
        try (RegistryClient services = cluster.client().build();
                RegistryClient caller = cluster.client().build();
                InstanceWatch watch = caller.watch(WatchQuery.of(SERVICE), this)) {
            watch.awaitSynced(Polling.TIMEOUT);
            int total = crashes * SETTINGS.size();
            // Most of the service survives, so that self-preservation retains nothing.
            for (int i = 0; i <= total; i++) {
                services.register(InstanceSpec.of(InstanceKey.of(SERVICE, "survivor-" + i))
                        .withLease(LeasePolicy.withoutTtl()));
            }
            for (int i = 0; i < total; i++) {
                register(services, "victim-" + i, SETTINGS.get(i % SETTINGS.size()));
            }
            Polling.await(
                    "all instances to be healthy", () -> watch.current().all().size() == 2 * total + 1);
            leftNanos.clear(); // a cold cluster may have been too slow for the short TTL
            Polling.sleep(PERIOD);
            crashAll();
            Polling.await("the watch to drop all crashed instances", () -> leftNanos.size() == total);
            return table();
        } finally {
            victims.forEach(victim -> victim.port().close());
        }
    }

    @Override
    public void changed(InstanceChanges changes, WatchedInstances current) {
        long nowNanos = System.nanoTime();
        changes.events().stream()
                .filter(event -> event.kind() == InstanceEvent.Kind.LEFT)
                .forEach(event -> leftNanos.putIfAbsent(event.key(), nowNanos));
    }

    private void register(RegistryClient client, String id, Setting setting) {
        ProbeTargetServer port = Unchecked.get(ProbeTargetServer::new);
        InstanceSpec spec = InstanceSpec.of(SERVICE, id, port.endpoint())
                .withLease(setting.lease())
                .withChecks(setting.checks());
        Registration registration = client.keepRegistered(spec, RegistrationOptions.DEFAULT.keptOnClose());
        victims.add(new Victim(setting, registration, port));
        registration.awaitRegistered(Polling.TIMEOUT);
    }

    private void crashAll() {
        Collections.shuffle(victims);
        long nextNanos = System.nanoTime();
        for (Victim victim : victims) {
            nextNanos += PERIOD.toNanos() / victims.size();
            Polling.sleepUntil(nextNanos);
            if (leftNanos.containsKey(victim.key())) {
                throw new IllegalStateException("a live instance was dropped, with the setting: "
                        + victim.setting().name() + "; the machine may be overloaded");
            }
            crashedNanos.put(victim.key(), System.nanoTime());
            var unused = victim.registration().closeAsync();
            victim.port().close();
        }
    }

    private ResultTable table() {
        ResultTable table =
                new ResultTable("from a crash until a watch drops the instance", "crashes", "min s", "p50", "max");
        for (Setting setting : SETTINGS) {
            double[] seconds = victims.stream()
                    .filter(victim -> victim.setting().equals(setting))
                    .map(Victim::key)
                    .mapToDouble(key -> (leftNanos.getOrDefault(key, 0L) - crashedNanos.getOrDefault(key, 0L)) / 1e9)
                    .sorted()
                    .toArray();
            table.row(
                    setting.name(),
                    seconds.length,
                    seconds[0],
                    seconds[seconds.length / 2],
                    seconds[seconds.length - 1]);
        }
        return table;
    }
}
