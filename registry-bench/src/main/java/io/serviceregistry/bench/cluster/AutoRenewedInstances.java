package io.serviceregistry.bench.cluster;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationCounters;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistrationState.Registered;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.testkit.Polling;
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
public final class AutoRenewedInstances implements AutoCloseable {
    private static final Duration REMOVE_AFTER = Duration.ofSeconds(60);
    private static final int BATCH_SIZE = 25;
    private static final Set<ChangeReason> LOSS_REASONS =
            EnumSet.of(ChangeReason.LAPSED, ChangeReason.EXPIRED, ChangeReason.RECOVERED, ChangeReason.DEREGISTERED);

    /** The lease id and counters of an instance at the time checking started. */
    private record InitialState(long leaseId, long recoveries, long reRegistrations, long expiries) {}

    private final String name;
    private final List<RegistryClient> clients = new ArrayList<>();
    private final List<Registration> registrations = new ArrayList<>();
    private final List<InstanceWatch> watches = new ArrayList<>();
    private final Map<InstanceKey, InitialState> initialStates = new HashMap<>();
    private final ConcurrentLinkedQueue<GuaranteeViolation> watchViolations = new ConcurrentLinkedQueue<>();

    /**
     * @param name the prefix of the service names, to which a number is appended
     */
    public AutoRenewedInstances(String name, int services, RegistryCluster cluster) {
        this.name = name;
        for (int i = 0; i < services; i++) {
            clients.add(
                    cluster.client(cluster.clientFacingIds()).name(service(i)).build());
        }
    }

    private String service(int number) {
        return name + '-' + number;
    }

    public List<String> services() {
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
            if (i % BATCH_SIZE == 0) {
                registrations
                        .subList(Math.max(0, i - BATCH_SIZE), i)
                        .forEach(registration -> registration.awaitRegistered(Polling.TIMEOUT));
            }
        }
        registrations.forEach(registration -> registration.awaitRegistered(Polling.TIMEOUT));
    }

    /**
     * Treats every later expiry or re-registration as a violation. Earlier ones are excused: a cold cluster may take longer than a TTL to
     * respond to a registration, and a client cannot renew a lease before it knows the id.
     *
     * @param stored the instances currently stored on a node
     */
    public void startChecking(Map<InstanceKey, Instance> stored) {
        for (Registration handle : registrations) {
            InstanceKey key = handle.spec().key();
            RegistrationCounters counters = handle.counters();
            Instance instance = stored.getOrDefault(key, Instance.getDefaultInstance());
            long leaseId = leaseId(handle.state());
            initialStates.put(
                    key,
                    new InitialState(leaseId, counters.recoveries(), counters.reRegistrations(), instance.getLapses()));
        }
    }

    /** Returns the acknowledged lease id, or 0 if there is none. On a slow machine, renewals can fail without an injected fault. */
    private static long leaseId(RegistrationState state) {
        if (state instanceof RegistrationState.Unreachable unreachable) {
            return unreachable.leaseId();
        }
        return state instanceof Registered registered ? registered.leaseId() : 0;
    }

    /** Starts a watch on each service, which reports any expiry or removal of an instance as a violation. */
    public void watch() {
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(InstanceChanges changes, WatchedInstances current) {
                onChanges(changes);
            }
        };
        for (int i = 0; i < clients.size(); i++) {
            InstanceWatch watch =
                    clients.get(i).watch(WatchQuery.of(service(i)).withFilter(InstanceFilter.ALL), listener);
            watch.awaitSynced(Polling.TIMEOUT);
            watches.add(watch);
        }
    }

    private void onChanges(InstanceChanges changes) {
        changes.events().stream()
                .filter(event -> LOSS_REASONS.contains(event.reason()))
                .forEach(event -> watchViolations.add(new GuaranteeViolation(
                        "NoEarlyExpiry",
                        "a watch reported " + event.key() + ' ' + event.reason() + " at revision " + event.revision()
                                + ", although its client renews it")));
    }

    public boolean allWatchesConnected() {
        return watches.stream().allMatch(watch -> watch.state() instanceof WatchState.Following);
    }

    public int size() {
        return registrations.size();
    }

    /** Returns the number of acknowledged renewals so far. */
    public long renewals() {
        return registrations.stream()
                .mapToLong(handle -> handle.counters().renewals())
                .sum();
    }

    /** Returns how often the clients have found a lease expired or removed, or have stopped renewing it permanently. */
    public long losses() {
        return registrations.stream()
                .mapToLong(handle -> handle.counters().recoveries()
                        + handle.counters().reRegistrations()
                        + (handle.state().isFinal() ? 1 : 0))
                .sum();
    }

    /** Returns the lease losses that the clients have detected since checking started, and those that the watches have reported. */
    public List<GuaranteeViolation> violations() {
        List<GuaranteeViolation> violations = new ArrayList<>(watchViolations);
        for (Registration handle : registrations) {
            InitialState initial = initialStates.getOrDefault(handle.spec().key(), new InitialState(0, 0, 0, 0));
            long recoveries = handle.counters().recoveries() - initial.recoveries();
            long reRegistrations = handle.counters().reRegistrations() - initial.reRegistrations();
            if (recoveries + reRegistrations > 0 || handle.state().isFinal()) {
                violations.add(new GuaranteeViolation(
                        "NoEarlyExpiry",
                        handle.spec().key() + ", which the client library renews, expired " + recoveries
                                + " times and had to register again " + reRegistrations + " times; it is "
                                + handle.state()));
            }
        }
        return violations;
    }

    /**
     * Returns a violation for each instance that is missing on a node, has a different lease there, or has expired since checking started.
     */
    public List<GuaranteeViolation> verify(String node, Map<InstanceKey, Instance> stored) {
        List<GuaranteeViolation> violations = new ArrayList<>();
        initialStates.forEach((key, initial) -> {
            Instance instance = stored.get(key);
            if (instance == null || instance.getLeaseId() != initial.leaseId()) {
                violations.add(new GuaranteeViolation(
                        "AckedMeansDurable", node + " does not have " + key + " with lease " + initial.leaseId()));
            } else if (instance.getLapses() > initial.expiries()) {
                violations.add(new GuaranteeViolation(
                        "NoEarlyExpiry",
                        node + " counts " + (instance.getLapses() - initial.expiries()) + " expiries of " + key
                                + ", which the client library renews"));
            }
        });
        return violations;
    }

    /** Closes the clients. Leftover leases do not matter, because the cluster is shut down too. */
    @Override
    public void close() {
        clients.parallelStream().forEach(RegistryClient::close);
    }
}
