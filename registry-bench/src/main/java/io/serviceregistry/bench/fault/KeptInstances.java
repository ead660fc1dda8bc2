package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationCounters;
import io.serviceregistry.client.RegistrationState.Registered;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.proto.v1.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/**
 * Instances that the client library keeps registered with default settings, as in an application, with one client per service. The clients
 * never stop renewing, so none of these leases may expire, regardless of server faults.
 */
public final class KeptInstances implements AutoCloseable {
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(60);
    private static final int AT_ONCE = 25;
    private static final Set<ChangeReason> END =
            EnumSet.of(ChangeReason.LAPSED, ChangeReason.EXPIRED, ChangeReason.RECOVERED, ChangeReason.DEREGISTERED);

    /** The lease id and counters of an instance at the time checking started. */
    private record Start(long leaseId, long recoveries, long reRegistrations, long lapses) {}

    private final String name;
    private final List<RegistryClient> clients = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final List<InstanceWatch> watches = new ArrayList<>();
    private final Map<InstanceKey, Start> starts = new HashMap<>();
    private final ConcurrentLinkedQueue<Violation> ends = new ConcurrentLinkedQueue<>();

    /**
     * @param name the prefix of the service names, to which a number is appended
     */
    public KeptInstances(String name, int services, RegistryCluster cluster) {
        this.name = name;
        for (int i = 0; i < services; i++) {
            clients.add(cluster.client().name(service(i)).build());
        }
    }

    private String service(int number) {
        return name + '-' + number;
    }

    List<String> services() {
        return IntStream.range(0, clients.size()).mapToObj(this::service).toList();
    }

    /**
     * Registers {@code count} instances in small batches, and waits until all are registered.
     *
     * @param ttls the lease TTLs, assigned round-robin
     */
    public void register(int count, List<Duration> ttls) {
        for (int i = 0; i < count; i++) {
            int client = i % clients.size();
            LeasePolicy lease = LeasePolicy.ofTtl(ttls.get(i % ttls.size())).withRemoveAfter(REMOVE_AFTER);
            registrations.add(clients.get(client)
                    .keepRegistered(InstanceSpec.of(InstanceKey.of(service(client), "kept-%05d".formatted(i)))
                            .withLease(lease)));
            if (i % AT_ONCE == 0) {
                registrations
                        .subList(Math.max(0, i - AT_ONCE), i)
                        .forEach(registration -> registration.awaitRegistered(Waiting.PATIENCE));
            }
        }
        registrations.forEach(registration -> registration.awaitRegistered(Waiting.PATIENCE));
    }

    /**
     * Treats every later expiry or re-registration as a violation. Earlier ones are excused: a cold cluster may take longer than a TTL to
     * respond to a registration, and a client cannot renew a lease before it knows the id.
     *
     * @param held the instances currently stored on a node
     */
    void beginToJudge(Map<InstanceKey, Instance> held) {
        for (Registration kept : registrations) {
            InstanceKey key = kept.spec().key();
            RegistrationCounters counters = kept.counters();
            Instance instance = held.getOrDefault(key, Instance.getDefaultInstance());
            starts.put(
                    key,
                    new Start(
                            kept.state() instanceof Registered registered ? registered.leaseId() : 0,
                            counters.recoveries(),
                            counters.reRegistrations(),
                            instance.getLapses()));
        }
    }

    /** Starts a watch on each service, which reports any expiry or removal of an instance as a violation. */
    void watch() {
        for (int i = 0; i < clients.size(); i++) {
            InstanceWatch watch = clients.get(i)
                    .watch(WatchQuery.of(service(i)).withFilter(InstanceFilter.ALL), new WatchListener() {
                        @Override
                        public void changed(InstanceChanges changes, WatchedInstances current) {
                            look(changes);
                        }
                    });
            watch.awaitSynced(Waiting.PATIENCE);
            watches.add(watch);
        }
    }

    private void look(InstanceChanges changes) {
        changes.events().stream()
                .filter(event -> END.contains(event.reason()))
                .forEach(event -> ends.add(new Violation(
                        "NoEarlyExpiry",
                        "a watch reported " + event.key() + ' ' + event.reason() + " at revision " + event.revision()
                                + ", although its client renews it")));
    }

    /** Returns true if every watch is connected to a node and in sync. */
    boolean areWatched() {
        return watches.stream().allMatch(watch -> watch.state() instanceof WatchState.Following);
    }

    int size() {
        return registrations.size();
    }

    /** Returns the number of acknowledged renewals so far. */
    long renewals() {
        return registrations.stream()
                .mapToLong(kept -> kept.counters().renewals())
                .sum();
    }

    /** Returns how often the clients have found a lease expired or removed, or have stopped renewing it permanently. */
    public long losses() {
        return registrations.stream()
                .mapToLong(kept -> kept.counters().recoveries()
                        + kept.counters().reRegistrations()
                        + (kept.state().isFinal() ? 1 : 0))
                .sum();
    }

    /** Returns the lease losses that the clients have detected since checking started, and those that the watches have reported. */
    List<Violation> violations() {
        List<Violation> violations = new ArrayList<>(ends);
        for (Registration kept : registrations) {
            Start start = start(kept.spec().key());
            long recoveries = kept.counters().recoveries() - start.recoveries();
            long reRegistrations = kept.counters().reRegistrations() - start.reRegistrations();
            if (recoveries + reRegistrations > 0 || kept.state().isFinal()) {
                violations.add(new Violation(
                        "NoEarlyExpiry",
                        kept.spec().key() + ", which the client library renews, expired " + recoveries
                                + " times and had to register again " + reRegistrations + " times; it is "
                                + kept.state()));
            }
        }
        return violations;
    }

    /**
     * Returns a violation for each instance that is missing on a node, has a different lease there, or has expired since checking started.
     */
    List<Violation> missing(String node, Map<InstanceKey, Instance> held) {
        List<Violation> violations = new ArrayList<>();
        starts.forEach((key, start) -> {
            Instance instance = held.get(key);
            if (instance == null || instance.getLeaseId() != start.leaseId()) {
                violations.add(new Violation(
                        "AckedMeansDurable", node + " does not have " + key + " with lease " + start.leaseId()));
            } else if (instance.getLapses() > start.lapses()) {
                violations.add(new Violation(
                        "NoEarlyExpiry",
                        node + " counts " + (instance.getLapses() - start.lapses()) + " expiries of " + key
                                + ", which the client library renews"));
            }
        });
        return violations;
    }

    private Start start(InstanceKey key) {
        return starts.getOrDefault(key, new Start(0, 0, 0, 0));
    }

    /** Closes the clients. Leftover leases do not matter, because the cluster is shut down too. */
    @Override
    public void close() {
        clients.parallelStream().forEach(RegistryClient::close);
    }
}
