package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A test cluster with membership operations. Each membership change is retried until it succeeds, and returns once the cluster is healthy
 * again. Not thread-safe.
 */
public final class ReconfigurableCluster extends MonitoredCluster {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final RegistryClient operator;

    public ReconfigurableCluster(RegistryCluster planned) {
        super(planned, SLOW_POLL);
        operator = RegistryClient.builder()
                .name("operator")
                .addresses(planned.addresses())
                .callDeadline(CALL_TIMEOUT)
                .build();
    }

    /** Starts a new node, adds it as a member, and returns its id. */
    public String addNode() {
        String id = cluster().addMember();
        restart(id);
        add(id);
        return id;
    }

    /** Removes a member permanently, and waits until its process exits on its own. */
    public void remove(String id) {
        removeMember(id);
        Polling.await("the removed node " + id + " to exit", () -> !process(id).isAlive());
        awaitHealthy("without " + id);
    }

    /** Kills a node, wipes its data directory, and adds it again under the same id. */
    public void replace(String id) {
        process(id).kill();
        cluster().wipe(id);
        restart(id);
        removeMember(id);
        add(id);
    }

    public void stopAndStart(String id) {
        process(id).stop();
        restart(id);
        awaitHealthy("after the restart of " + id);
    }

    /** Transfers leadership. Returns the error message if that fails, or empty on success. */
    public Optional<String> transferLeadership() {
        try {
            AdminCalls.of(operator).call(AdminServiceGrpc.getTransferLeadershipMethod());
            return Optional.empty();
        } catch (RegistryException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void add(String id) {
        retry("add " + id, () -> {
            if (!process(id).isAlive()) {
                restart(id); // the node may exit while joining, and expects a supervisor to restart it
            }
            AdminCalls.of(operator)
                    .call(AdminServiceGrpc.getAddMemberMethod(), cluster().asMember(id));
        });
        List<String> more = new ArrayList<>(nodes());
        more.add(id);
        setMonitoredNodes(more);
        awaitHealthy("with " + id);
    }

    private void removeMember(String id) {
        setMonitoredNodes(nodes().stream().filter(node -> !node.equals(id)).toList());
        retry("remove " + id, () -> {
            if (AdminCalls.of(operator).call(AdminServiceGrpc.getListMembersMethod()).getMembersList().stream()
                    .map(Member::getNodeId)
                    .anyMatch(id::equals)) {
                AdminCalls.of(operator)
                        .call(
                                AdminServiceGrpc.getRemoveMemberMethod(),
                                RemoveMemberRequest.newBuilder().setNodeId(id).build());
            }
        });
    }

    private static void retry(String what, Runnable change) {
        Polling.retry(what, Polling.TIMEOUT, Polling.INTERVAL, RegistryException.class, change);
    }

    @Override
    public void close() {
        super.close();
        operator.close();
    }
}
