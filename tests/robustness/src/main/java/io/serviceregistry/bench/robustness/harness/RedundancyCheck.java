package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The last step of every fault run: pauses each node of a healthy cluster in turn, and requires a write meanwhile. This exposes a member
 * that is ready and current, but does not acknowledge entries.
 *
 * <p>As many followers are paused at once as the cluster tolerates, so that the write needs all others. Nothing may repair a member before
 * it is needed: a pause is too short for the leader to reconnect, and the leader is paused last, because a new one opens new streams.
 */
public final class RedundancyCheck {
    /** Covers an election on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    private RedundancyCheck() {}

    /**
     * Runs the check, and resumes all nodes.
     *
     * @param beforePause called with the id of each node that is about to be paused
     * @return the violation, or empty if every write succeeded
     */
    public static Optional<GuaranteeViolation> run(
            RegistryCluster cluster, List<SingleNodeClient> members, Consumer<String> beforePause) {
        int tolerated = (members.size() - 1) / 2;
        if (tolerated == 0) {
            return Optional.empty();
        }
        List<SingleNodeClient> order = new ArrayList<>(members);
        if (!Polling.until(TIMEOUT, RETRY_INTERVAL, () -> moveLeaderToEnd(order))) {
            return violation("no node is the leader at the end");
        }
        int followers = order.size() - 1;
        List<List<SingleNodeClient>> groups = new ArrayList<>();
        for (int i = 0; i < followers; i += tolerated) {
            groups.add(order.subList(i, Math.min(followers, i + tolerated)));
        }
        groups.add(List.of(order.get(followers)));
        for (List<SingleNodeClient> group : groups) {
            List<String> paused = group.stream().map(SingleNodeClient::node).toList();
            SingleNodeClient writer = order.get(group.contains(order.get(followers)) ? 0 : followers);
            paused.forEach(beforePause);
            paused.forEach(node -> cluster.process(node).pause());
            try {
                if (!Polling.until(TIMEOUT, RETRY_INTERVAL, () -> write(writer))) {
                    return violation("no write succeeded for " + TIMEOUT.toSeconds() + " s while only " + paused
                            + " was paused, although all nodes had looked healthy");
                }
            } finally {
                paused.forEach(node -> cluster.process(node).resume());
            }
        }
        return Optional.empty();
    }

    private static boolean moveLeaderToEnd(List<SingleNodeClient> members) {
        Optional<SingleNodeClient> leader =
                members.stream().filter(RedundancyCheck::isLeader).findFirst();
        leader.ifPresent(node -> Collections.swap(members, members.indexOf(node), members.size() - 1));
        return leader.isPresent();
    }

    private static boolean isLeader(SingleNodeClient node) {
        return node.call(AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), DEADLINE)
                .handle((status, failure) ->
                        failure == null && status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER)
                .join();
    }

    /** Registers an instance in a namespace that no workload uses. */
    private static boolean write(SingleNodeClient node) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder()
                .getKeyBuilder()
                .setNamespace("redundancy")
                .setService("check")
                .setInstanceId("i");
        request.getInstanceBuilder()
                .getLeaseBuilder()
                .setTtlMillis(Duration.ofHours(1).toMillis());
        return node.call(RegistrationServiceGrpc.getRegisterMethod(), request.build(), DEADLINE)
                .handle((response, failure) -> failure == null)
                .join();
    }

    private static Optional<GuaranteeViolation> violation(String what) {
        return Optional.of(new GuaranteeViolation("Availability", what));
    }
}
