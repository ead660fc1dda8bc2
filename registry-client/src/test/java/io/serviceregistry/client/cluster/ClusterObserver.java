package io.serviceregistry.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.testkit.NodeProcesses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Inspects a cluster from outside, with a separate client for each node. */
final class ClusterObserver implements AutoCloseable {
    /** Timeout for waits in cluster tests. Generous because nodes and tests share the CPU, but below the build's timeout. */
    static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

    private final NodeProcesses nodes;
    private final SortedMap<String, RegistryClient> clients = new TreeMap<>();

    ClusterObserver(NodeProcesses nodes) {
        this.nodes = nodes;
        for (String id : nodes.ids()) {
            clients.put(
                    id,
                    RegistryClient.builder()
                            .addresses(nodes.address(id))
                            .learnMembers(false) // or another node might respond instead of this one
                            .name("observe-" + id)
                            .build());
        }
    }

    List<String> ids() {
        return nodes.ids();
    }

    /** Returns the status of a node, or empty if it does not respond. */
    Optional<StatusResponse> status(String id) {
        try {
            return Optional.of(AdminCalls.of(client(id)).call(AdminServiceGrpc.getStatusMethod()));
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }

    boolean isRepairing(String id) {
        return AdminCalls.of(client(id))
                .call(AdminServiceGrpc.getStatusMethod())
                .getRepairing();
    }

    /** Waits until every node is ready. */
    void awaitReady() {
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .filteredOn(id ->
                                status(id).filter(StatusResponse::getReady).isEmpty())
                        .as("nodes that are not ready")
                        .isEmpty());
    }

    /** Transfers leadership until the given node leads. On a busy machine the first attempt may time out. */
    void awaitLeader(RegistryClient client, String id) {
        await().atMost(WAIT_TIMEOUT)
                .ignoreExceptionsInstanceOf(RegistryException.class)
                .untilAsserted(() -> {
                    AdminCalls.of(client)
                            .call(
                                    AdminServiceGrpc.getTransferLeadershipMethod(),
                                    TransferLeadershipRequest.newBuilder()
                                            .setNodeId(id)
                                            .build());
                    assertThat(leader()).contains(id);
                });
    }

    /** Returns the status of every node, and fails unless all respond at the same log index. */
    List<StatusResponse> statusesAtOneIndex() {
        List<StatusResponse> statuses = new ArrayList<>();
        for (String id : nodes.ids()) {
            status(id).ifPresent(statuses::add);
        }
        boolean oneIndex = statuses.size() == nodes.ids().size()
                && statuses.stream()
                                .map(status -> status.getHeader().getLogIndex())
                                .distinct()
                                .count()
                        == 1;
        if (!oneIndex) {
            throw new AssertionError("the nodes responded at different log indexes: "
                    + statuses.stream().map(StatusResponse::getHeader).toList());
        }
        return statuses;
    }

    /** Fails if a node has logged a state divergence, or has not passed the latest consistency check. */
    void assertNoDivergence() {
        for (String id : nodes.ids()) {
            if (nodes.log(id).contains("state differs")) {
                throw new AssertionError(id + " logged a state divergence: see its log");
            }
        }
        List<StatusResponse> statuses =
                nodes.ids().stream().flatMap(id -> status(id).stream()).toList();
        long latest = statuses.stream()
                .mapToLong(status -> status.getComparedIndex())
                .max()
                .orElse(0);
        for (StatusResponse status : statuses) {
            if (latest == 0 || status.getAgreedIndex() < latest) {
                throw new AssertionError(status.getHeader().getNodeId() + " did not pass the consistency check at "
                        + latest + ": " + status);
            }
        }
    }

    /** Waits until the nodes agree on a leader. A write needs only a majority, and a busy machine can cause an election. */
    String awaitLeader() {
        return await().atMost(WAIT_TIMEOUT)
                .until(this::leader, Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the leader, if a majority of the nodes respond and all of those report the same leader. */
    Optional<String> leader() {
        List<String> named = nodes.ids().stream()
                .flatMap(id -> status(id).stream())
                .map(status -> status.getHeader().getLeaderId())
                .toList();
        boolean agreed = named.size() > nodes.ids().size() / 2
                && named.stream().distinct().count() == 1;
        return agreed && !named.get(0).isEmpty() ? Optional.of(named.get(0)) : Optional.empty();
    }

    /** Returns all instances of a service, including expired ones, with a local read on one node. */
    ServiceInstances local(String id, String service) {
        return client(id)
                .discover(
                        ServiceQuery.of(service).withFilter(InstanceFilter.ALL).withRead(ReadOptions.local()));
    }

    /** Returns all instances of a service, with a linearizable read on one node. */
    List<Instance> instances(String id, String service) {
        return client(id)
                .discover(ServiceQuery.of(service).withFilter(InstanceFilter.ALL))
                .instances();
    }

    private RegistryClient client(String id) {
        RegistryClient client = clients.get(id);
        if (client == null) {
            throw new IllegalArgumentException("id: " + id + " (expected: one of " + clients.keySet() + ')');
        }
        return client;
    }

    @Override
    public void close() {
        clients.values().forEach(RegistryClient::close);
    }
}
