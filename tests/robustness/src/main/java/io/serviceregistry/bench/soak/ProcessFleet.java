package io.serviceregistry.bench.soak;

import io.serviceregistry.bench.benchmark.fleet.FleetThreads;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Simulated processes, each with a client and a connection of its own, one lease and three watches. Every second, the oldest is replaced by a
 * new one. Thread-safe.
 */
final class ProcessFleet {
    private static final int SERVICE_SIZE = 10;
    private static final int WATCHES = 3;

    private static final int CONCURRENT_STARTS = 20;

    private record StartingProcess(RegistryClient client, Registration registration) {}

    private record FleetProcess(RegistryClient client, InstanceKey key, long leaseId) {}

    private final RegistryCluster cluster;
    private final SoakVerdict verdict;
    private final int size;
    private final int services;
    private final FleetThreads threads = new FleetThreads(2);
    private final AtomicLong watchedChanges = new AtomicLong();
    private final Deque<FleetProcess> processes = new ArrayDeque<>(); // guarded by this
    private int started; // guarded by this

    ProcessFleet(RegistryCluster cluster, int size, PacedWorkloads workloads, SoakVerdict verdict) {
        this.cluster = cluster;
        this.verdict = verdict;
        this.size = size;
        services = Math.max(WATCHES, size / SERVICE_SIZE);
        workloads.onClose(this::stopAll);
        while (processes.size() < size) {
            Stream.generate(this::startProcess)
                    .limit(Math.min(CONCURRENT_STARTS, size - processes.size()))
                    .toList()
                    .forEach(this::addWhenRegistered);
        }
        workloads.start("fleet", 1, number -> replaceOldest());
        workloads.track("fleet watches", watchedChanges::get);
    }

    /** Returns by how much the generator has delayed a client since the previous call. Such a delay shortens the client's lease. */
    Duration drainMaxLag() {
        return threads.drainMaxLag();
    }

    synchronized void verifyAll() {
        processes.forEach(this::verify);
    }

    private synchronized void stopAll() {
        processes.forEach(process -> process.client().close());
        threads.close();
    }

    private synchronized void replaceOldest() {
        verify(processes.element());
        addWhenRegistered(startProcess());
        processes.remove().client().close();
    }

    private StartingProcess startProcess() {
        int number = started++;
        boolean usesVoters = number % cluster.allIds().size() < cluster.ids().size();
        RegistryClient.Builder builder = cluster.client(usesVoters ? cluster.ids() : cluster.replicaIds());
        RegistryClient client =
                threads.newHost(number % size).clientEnvironment().provideTo(builder::build);
        for (int i = 1; i <= WATCHES; i++) {
            client.watch(WatchQuery.of(service(number + i)), new WatchListener() {
                @Override
                public void changed(InstanceChanges changes, WatchedInstances current) {
                    watchedChanges.incrementAndGet();
                }
            });
        }
        // Nothing connects to this endpoint.
        InstanceSpec spec = InstanceSpec.of(service(number), "process-" + number, "http://127.0.0.1:1");
        return new StartingProcess(client, client.keepRegistered(spec, RegistrationOptions.DEFAULT.keptOnExit()));
    }

    private void addWhenRegistered(StartingProcess process) {
        Registration registration = process.registration();
        try {
            processes.add(new FleetProcess(
                    process.client(),
                    registration.spec().key(),
                    registration.awaitRegistered(Polling.TIMEOUT).leaseId()));
        } catch (RuntimeException e) {
            process.client().close();
            throw e;
        }
    }

    private void verify(FleetProcess process) {
        ServiceQuery query = ServiceQuery.of(process.key().service())
                .withFilter(InstanceFilter.ALL)
                .withRead(ReadOptions.linearizable());
        boolean intact = process.client()
                .allInstances(query)
                .anyMatch(stored -> stored.leaseId() == process.leaseId() && stored.lapses() == 0);
        if (!intact) {
            verdict.fail("lost or expired lease in the fleet: " + process.key());
        }
    }

    private String service(int number) {
        return "fleet-" + number % services;
    }
}
