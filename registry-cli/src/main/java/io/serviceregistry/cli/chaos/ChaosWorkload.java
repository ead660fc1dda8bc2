package io.serviceregistry.cli.chaos;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.LeaseUnknownException;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The client workload of a chaos run: auto-renewed instances, writers that use any node, and one reader pinned to each node, whether or not
 * that node is healthy. If there are read replicas, half of the leases and writers use only those. A single thread starts and stops it.
 */
final class ChaosWorkload implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CALL_INTERVAL = Duration.ofMillis(20);
    private static final int WRITERS = 4;
    private static final String NUMBER = "number";

    private final String service;
    private final Map<String, RegistryClient> clientsByNode = new TreeMap<>();
    private final RegistryClient client;
    private final List<RegistryClient> writingClients = new ArrayList<>();
    private final List<RegistryClient> renewingClients;
    private final ChaosRecorder recorder;
    private final CliClock clock;
    private final SplittableRandom random;
    private final List<LinearizableReadChecker> written = new ArrayList<>();
    private final List<Registration> renewed = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean stopping;

    /**
     * Creates the workload, which {@link #start} starts.
     *
     * @param service the service name for the workload's instances, which no other client may use
     * @param nodes the address of each voter, by node id
     * @param readReplicas the address of each read replica, by node id
     * @param connect creates a client for the given addresses
     */
    ChaosWorkload(
            String service,
            Map<String, String> nodes,
            Map<String, String> readReplicas,
            Function<List<String>, RegistryClient> connect,
            ChaosRecorder recorder,
            CliClock clock,
            SplittableRandom random) {
        this.service = service;
        this.client = connect.apply(List.copyOf(nodes.values()));
        nodes.forEach((id, address) -> clientsByNode.put(id, connect.apply(List.of(address))));
        readReplicas.forEach((id, address) -> clientsByNode.put(id, connect.apply(List.of(address))));
        writingClients.add(client);
        if (!readReplicas.isEmpty()) {
            writingClients.add(connect.apply(List.copyOf(readReplicas.values())));
        }
        // A lease may rightly expire if its client has no second node to move to.
        this.renewingClients = readReplicas.size() > 1 ? writingClients : List.of(client);
        this.recorder = recorder;
        this.clock = clock;
        this.random = random;
    }

    /** Registers {@code leases} auto-renewed instances, then starts the writers and readers. */
    void start(int leases) {
        for (int i = 0; i < leases; i++) {
            InstanceKey key = InstanceKey.of(service, "kept-%04d".formatted(i));
            RegistryClient owner = renewingClients.get(i % renewingClients.size());
            renewed.add(owner.keepRegistered(InstanceSpec.of(key).withLease(LeasePolicy.ofTtl(TTL))));
        }
        renewed.forEach(registration -> registration.awaitRegistered(TIMEOUT));
        for (int i = 0; i < WRITERS; i++) {
            LinearizableReadChecker instance =
                    new LinearizableReadChecker(InstanceKey.of(service, "written-" + i), recorder);
            deregister(instance.key()); // a killed run with the same seed leaves values that this run has not written
            written.add(instance);
            RegistryClient writer = writingClients.get(i % writingClients.size());
            threads.execute(() -> write(writer, instance));
        }
        clientsByNode.forEach((node, nodeClient) -> {
            SplittableRandom choices = random.split();
            threads.execute(() -> {
                while (pauseAndContinue()) {
                    read(node, nodeClient, written.get(choices.nextInt(WRITERS)));
                }
            });
        });
    }

    private void deregister(InstanceKey key) {
        try {
            client.deregister(key);
        } catch (InstanceNotFoundException | LeaseUnknownException e) {
            // It is not registered.
        }
    }

    private boolean pauseAndContinue() {
        try {
            clock.sleep(CALL_INTERVAL);
            return !stopping;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Re-registers an instance in a loop, each time conditional on the lease of the previous registration. */
    private void write(RegistryClient writer, LinearizableReadChecker instance) {
        long leaseId = 0;
        while (pauseAndContinue()) {
            long number = instance.nextNumber();
            InstanceSpec spec = InstanceSpec.of(instance.key())
                    .withMetadata(NUMBER, Long.toString(number))
                    .withLease(LeasePolicy.withoutTtl());
            try {
                GrantedLease granted = writer.register(
                        spec, leaseId == 0 ? RegisterCondition.ifAbsent() : RegisterCondition.previousLease(leaseId));
                leaseId = granted.leaseId();
                instance.acknowledge(number);
                recorder.writes.increment();
            } catch (InstanceExistsException | LeaseReplacedException e) {
                leaseId = findAppliedLease(instance, leaseId); // an indeterminate write was applied
            } catch (RegistryException e) {
                recorder.failedWrites.increment();
            }
        }
    }

    private long findAppliedLease(LinearizableReadChecker instance, long leaseId) {
        try {
            Instance found = client.getInstance(instance.key()).instance();
            instance.acknowledge(number(found));
            return found.leaseId();
        } catch (RegistryException e) {
            recorder.failedWrites.increment();
            return leaseId; // the next write is rejected too, which retries this read
        }
    }

    private void read(String node, RegistryClient nodeClient, LinearizableReadChecker instance) {
        long acknowledged = instance.acknowledged();
        try {
            long number = number(nodeClient.getInstance(instance.key()).instance());
            instance.checkRead(node, acknowledged, OptionalLong.of(number));
            recorder.reads.increment();
        } catch (InstanceNotFoundException e) {
            instance.checkRead(node, acknowledged, OptionalLong.empty());
            recorder.reads.increment();
        } catch (RegistryException e) {
            recorder.failedReads.increment();
        }
    }

    private static long number(Instance instance) {
        return Long.parseLong(instance.spec().metadata().getOrDefault(NUMBER, "0"));
    }

    /** Returns true if these nodes are voting members and all members are ready; false if the cluster does not respond. */
    boolean areReadyVoters(List<String> nodeIds) {
        try {
            List<Member> members = AdminCalls.of(client)
                    .call(AdminServiceGrpc.getListMembersMethod())
                    .getMembersList();
            List<String> voters = members.stream()
                    .filter(Member::getVoter)
                    .map(Member::getNodeId)
                    .toList();
            return voters.containsAll(nodeIds)
                    && members.stream().allMatch(member -> member.getStatus().getReady());
        } catch (RegistryException e) {
            return false;
        }
    }

    /** Returns true if the node at this address responds, and is ready. */
    boolean isReady(String address) {
        try {
            return AdminCalls.of(client)
                    .at(address)
                    .call(AdminServiceGrpc.getStatusMethod())
                    .getReady();
        } catch (RegistryException e) {
            return false;
        }
    }

    /** Returns a client for each node that uses only that node, by node id. */
    Map<String, RegistryClient> clientsByNode() {
        return clientsByNode;
    }

    /** Returns the number of auto-renewed instances. */
    int renewed() {
        return renewed.size();
    }

    long renewals() {
        return renewed.stream()
                .mapToLong(registration -> registration.counters().renewals())
                .sum();
    }

    /** Stops the writers and readers, then verifies every instance on each node separately. */
    void verify() throws InterruptedException {
        stopping = true;
        threads.shutdown();
        if (!threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            recorder.addViolation("Availability: requests do not complete");
        }
        for (Registration registration : renewed) {
            var counters = registration.counters();
            if (counters.recoveries() > 0 || counters.reRegistrations() > 0) {
                recorder.addViolation(
                        "NoEarlyExpiry: " + registration.spec().key().instanceId() + " expired " + counters.recoveries()
                                + " times and was registered again " + counters.reRegistrations() + " times");
            }
        }
        clientsByNode.forEach((node, nodeClient) -> {
            written.forEach(instance -> read(node, nodeClient, instance));
            renewed.forEach(
                    registration -> verify(node, nodeClient, registration.spec().key()));
        });
    }

    private void verify(String node, RegistryClient nodeClient, InstanceKey key) {
        try {
            long lapses = nodeClient.getInstance(key).instance().lapses();
            if (lapses > 0) {
                recorder.addViolation(
                        "NoEarlyExpiry: " + node + " counts " + lapses + " expirations of " + key.instanceId());
            }
        } catch (InstanceNotFoundException e) {
            recorder.addViolation("AckedMeansDurable: " + node + " has lost " + key.instanceId());
        } catch (RegistryException e) {
            recorder.addViolation(
                    "Availability: " + node + " does not respond at the end of the run: " + e.getMessage());
        }
    }

    /** Stops the workload and deregisters its instances, if the registry is reachable. */
    @Override
    public void close() {
        stopping = true;
        threads.shutdownNow();
        renewed.forEach(Registration::closeAsync);
        for (LinearizableReadChecker instance : written) {
            try {
                deregister(instance.key());
            } catch (RegistryException e) {
                break;
            }
        }
        renewed.forEach(Registration::close);
        writingClients.forEach(RegistryClient::close);
        clientsByNode.values().forEach(RegistryClient::close);
    }
}
