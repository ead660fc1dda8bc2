package io.serviceregistry.cli.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.api.KubeObjectCache;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.exporter.KubeExporter;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.sync.CopyDirection;
import io.serviceregistry.cli.kubernetes.sync.CopyDirectionLoop;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeInbox;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.kubernetes.sync.SkippedObjectLog;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The real exporters of slices and ServiceEntries, between a map of instances and a {@link SimKubeApiServer}, on the test's thread. */
final class SimExportBridge {
    static final Duration TICK = Duration.ofMillis(200);

    private record Direction(KubeBridgeInbox inbox, CopyDirectionLoop loop) {}

    final ManualClock clock = new ManualClock();
    final SimKubeApiServer kube = new SimKubeApiServer(clock);
    final List<String> log = new ArrayList<>();
    private final KubeBridgeSettings settings;
    private final Map<InstanceKey, Instance> instances = new LinkedHashMap<>();
    private final Map<KubeBridgeDirection, Direction> directions = new EnumMap<>(KubeBridgeDirection.class);
    private @Nullable WatchListener watch;
    private @Nullable KubeBridgeMonitor monitor;

    SimExportBridge(Duration massDeletionDelay) {
        KubeBridgeSettings base = KubeFixtures.SETTINGS;
        this.settings = new KubeBridgeSettings(
                base.cluster(),
                base.kubeNamespaces(),
                base.defaultNamespace(),
                base.namespaceMap(),
                new KubeBridgeSettings.Export(
                        base.export().allowedNetworks(),
                        List.of(),
                        "shop",
                        new KubeBridgeSettings.Istio("registry.internal", "")),
                base.removalDelay(),
                massDeletionDelay);
    }

    /** Returns an exported IPv4 Service with the ports {@code http} and {@code metrics}. */
    static ObjectNode service(String name) {
        ObjectNode service = KubeFixtures.service(name, KubeMarks.EXPORT, "true");
        service.withArray("/spec/ports").addObject().put("name", "metrics").put("port", 81);
        service.withArray("/spec/ipFamilies").add("IPv4");
        service.withArray("/spec/clusterIPs").add("10.96.0.7");
        return service;
    }

    /** Starts the bridge, and kills the previous one. */
    void start() {
        trace(() -> "start");
        var started = new KubeBridgeMonitor(settings, log::add);
        monitor = started;
        started.update(
                KubeBridgeDirection.IMPORT,
                new CopyDirectionLoop.Status(true, List.of(), 0, 0, 0, 0, Duration.ZERO, null),
                status -> {});
        for (KubeBridgeDirection each : List.of(KubeBridgeDirection.EXPORT, KubeBridgeDirection.ISTIO)) {
            var inbox = new KubeBridgeInbox();
            var skipped = new SkippedObjectLog(log::add);
            CopyDirection exporter = each == KubeBridgeDirection.EXPORT
                    ? KubeExporter.ofSlices(kube, kube, settings, clock, skipped)
                    : KubeExporter.ofServiceEntries(kube, kube, settings, clock, skipped);
            var loop = new CopyDirectionLoop(
                    exporter,
                    inbox,
                    skipped,
                    clock,
                    Duration.ofSeconds(15),
                    status -> started.update(each, status, changed -> {}));
            directions.put(each, new Direction(inbox, loop));
        }
        List<KubeBridgeInbox> inboxes =
                directions.values().stream().map(Direction::inbox).toList();
        kube.connect(new KubeObjectCache((changes, listed) -> inboxes.forEach(each -> each.changed(changes, listed))));
        watch = KubeBridgeInbox.registryListener("default", inboxes);
        watch.synced(WatchedInstances.NONE, WatchedInstances.copyOf(1, instances));
        watch.stateChanged(new WatchState.Closed(), new WatchState.Following("n1"));
        runRounds();
    }

    void register(InstanceSpec spec, EffectiveStatus status) {
        boolean healthy = status == EffectiveStatus.UP;
        change(
                spec.key(),
                new Instance(
                        spec,
                        1,
                        status,
                        false,
                        healthy,
                        null,
                        1,
                        1,
                        0,
                        0,
                        ChangeReason.REGISTERED,
                        0,
                        0,
                        null,
                        0,
                        null));
    }

    void deregister(InstanceKey key) {
        change(key, null);
    }

    List<Instance> instances() {
        return List.copyOf(instances.values());
    }

    void run(Duration time) {
        for (long ticks = time.dividedBy(TICK); ticks > 0; ticks--) {
            clock.sleep(TICK);
            kube.advance();
            runRounds();
        }
    }

    /** Prints an event if a single seed is being reproduced. */
    void trace(Supplier<String> event) {
        if (System.getProperty("seed") != null) {
            System.out.println(clock.monotonicNanos() / 1_000_000 + " ms: " + event.get());
        }
    }

    KubeBridgeMonitor monitor() {
        return Objects.requireNonNull(monitor);
    }

    /** Returns what a mesh reads from all objects of a kind. */
    List<ListedSocket> listed(KubeResource resource) {
        return kube.all(resource).stream()
                .flatMap(object -> ListedSocket.of(object).stream())
                .toList();
    }

    private void change(InstanceKey key, @Nullable Instance instance) {
        trace(() -> key + " "
                + (instance == null
                        ? "left"
                        : instance.status() + " " + instance.spec().endpoints()));
        instances.compute(key, (any, previous) -> instance);
        if (watch != null) {
            var kind = instance == null ? InstanceEvent.Kind.LEFT : InstanceEvent.Kind.CHANGED;
            var event = new InstanceEvent(kind, 1, key, instance, null, ChangeReason.REGISTERED);
            watch.changed(new InstanceChanges(1, 1, false, List.of(event)), WatchedInstances.copyOf(1, instances));
        }
    }

    private void runRounds() {
        try {
            for (Direction each : directions.values()) {
                each.loop().runRound(each.inbox().take(Duration.ZERO));
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
