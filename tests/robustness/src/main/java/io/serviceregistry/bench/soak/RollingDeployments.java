package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.testkit.Polling;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A constant number of instances that the client library renews, and that are replaced batch by batch with instances that have new ids.
 * Each service is compared with the acknowledged writes before each of its batches. Thread-safe.
 */
final class RollingDeployments {
    static final int SERVICE_SIZE = 100;
    static final String SERVICE_PREFIX = "app-";
    static final String INSTANCE_PREFIX = "pod-";

    private static final int BATCH_SIZE = 25;

    private static final int SERVICES_PER_CLIENT = 10;

    private record LiveInstance(Registration registration, long leaseId) {}

    private record DeployedService(String name, RegistryClient client, Deque<LiveInstance> live) {}

    private final String clusterId;
    private final SoakVerdict verdict;
    private final List<DeployedService> services = new ArrayList<>();

    /** The instances whose registration or deregistration is not acknowledged, and which therefore may or may not exist. */
    private final Set<InstanceKey> indeterminate = ConcurrentHashMap.newKeySet();

    private long registered; // guarded by this

    /** Registers the instances, watches every service, and starts the deployments. */
    RollingDeployments(
            RegistryCluster cluster,
            int serviceCount,
            int batchSeconds,
            PacedWorkloads workloads,
            SoakVerdict verdict) {
        this.clusterId = cluster.id();
        this.verdict = verdict;
        AtomicLong watchedChanges = new AtomicLong();
        for (int i = 0; i < serviceCount; i++) {
            RegistryClient client = i % SERVICES_PER_CLIENT == 0
                    ? workloads.connect(cluster.client())
                    : services.get(i - 1).client();
            DeployedService service = new DeployedService(SERVICE_PREFIX + i, client, new ArrayDeque<>());
            services.add(service);
            register(service, SERVICE_SIZE);
            client.watch(WatchQuery.of(service.name()), new WatchListener() {
                @Override
                public void changed(InstanceChanges changes, WatchedInstances current) {
                    watchedChanges.incrementAndGet();
                }
            });
        }
        workloads.start(clusterId + " deployments", batchSeconds, this::replaceBatch);
        workloads.track(clusterId + " watches", watchedChanges::get);
    }

    synchronized void verifyAll() {
        services.forEach(this::verify);
    }

    private synchronized void replaceBatch(int number) {
        DeployedService service = services.get(number / (SERVICE_SIZE / BATCH_SIZE) % services.size());
        verify(service);
        register(service, BATCH_SIZE);
        while (service.live().size() > SERVICE_SIZE) {
            Registration old = service.live().remove().registration();
            indeterminate.add(old.spec().key());
            var unused = old.updateStatus(ReportedStatus.DRAINING).thenCompose(drained -> old.closeAsync());
        }
    }

    private void register(DeployedService service, int count) {
        List<Registration> batch = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long number = registered++;
            // Nothing connects to this endpoint.
            InstanceSpec spec = InstanceSpec.of(
                            service.name(), INSTANCE_PREFIX + number, "http://127.0.0.1:" + (1_024 + number % 60_000))
                    .withZone("zone-" + number % 3)
                    .withMetadata("version", "1." + number / SERVICE_SIZE);
            indeterminate.add(spec.key());
            batch.add(service.client()
                    .keepRegistered(
                            spec, RegistrationOptions.DEFAULT.keptOnExit().withListener(new RegistrationListener() {
                                @Override
                                public void deregistered(long revision) {
                                    indeterminate.remove(spec.key());
                                }
                            })));
        }
        for (Registration registration : batch) {
            service.live()
                    .add(new LiveInstance(
                            registration,
                            registration.awaitRegistered(Polling.TIMEOUT).leaseId()));
            indeterminate.remove(registration.spec().key());
        }
    }

    private void verify(DeployedService service) {
        // Copied first, because the read need not reflect a deregistration that is acknowledged while it runs.
        Set<InstanceKey> excused = Set.copyOf(indeterminate);
        Map<InstanceKey, Instance> stored = new HashMap<>();
        service.client()
                .allInstances(ServiceQuery.of(service.name())
                        .withFilter(InstanceFilter.ALL)
                        .withRead(ReadOptions.linearizable()))
                .forEach(instance -> stored.put(instance.key(), instance));
        for (LiveInstance live : service.live()) {
            InstanceKey key = live.registration().spec().key();
            Instance instance = stored.remove(key);
            if (instance == null || instance.leaseId() != live.leaseId()) {
                verdict.fail("lost write: the " + clusterId + " cluster does not have " + key + " with lease "
                        + live.leaseId());
            } else if (instance.lapses() > 0) {
                verdict.fail("expired live lease: " + key + " in the " + clusterId + " cluster");
            }
        }
        stored.keySet().stream()
                .filter(key -> !excused.contains(key))
                .forEach(key -> verdict.fail(
                        "lost write: the " + clusterId + " cluster has " + key + " after its deregistration"));
    }
}
