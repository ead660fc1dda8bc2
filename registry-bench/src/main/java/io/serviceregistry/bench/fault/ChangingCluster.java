package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A test cluster with membership operations. Each membership change is retried until it succeeds, and returns once the cluster is healthy
 * again. Not thread-safe.
 */
final class ChangingCluster extends WatchedCluster {
    private static final Duration CALL = Duration.ofSeconds(30);

    private final RegistryClient operator;

    ChangingCluster(RegistryCluster planned) {
        super(planned, NOW_AND_THEN);
        operator = RegistryClient.builder()
                .name("operator")
                .addresses(planned.addresses())
                .callDeadline(CALL)
                .build();
    }

    /** Starts a new node, adds it as a member, and returns its id. */
    String grow() {
        String id = cluster().plan();
        restart(id);
        add(id);
        return id;
    }

    /** Removes a member permanently, and waits until its process exits on its own. */
    void remove(String id) {
        leave(id);
        if (!Waiting.until(() -> !process(id).isAlive())) {
            throw new IllegalStateException(id + " was removed but did not exit");
        }
        awaitWhole("without " + id);
    }

    /** Kills a node, wipes its data directory, and adds it again under the same id. */
    void replace(String id) {
        process(id).kill();
        cluster().wipe(id);
        restart(id);
        leave(id);
        add(id);
    }

    /** Stops a node gracefully and restarts it. */
    void stopAndStart(String id) {
        process(id).stop();
        restart(id);
        awaitWhole("after the restart of " + id);
    }

    /** Transfers leadership. Returns the error message if that fails, or empty on success. */
    Optional<String> transfer() {
        try {
            operator.transferLeadership();
            return Optional.empty();
        } catch (RegistryException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void add(String id) {
        insist("add " + id, () -> {
            if (!process(id).isAlive()) {
                restart(id); // the node may exit while joining, and expects a supervisor to restart it
            }
            operator.addMember(cluster().asMember(id));
        });
        List<String> more = new ArrayList<>(nodes());
        more.add(id);
        watchOnly(more);
        awaitWhole("with " + id);
    }

    private void leave(String id) {
        watchOnly(nodes().stream().filter(node -> !node.equals(id)).toList());
        insist("remove " + id, () -> {
            if (operator.listMembers().members().stream().map(Member::nodeId).anyMatch(id::equals)) {
                operator.removeMember(id);
            }
        });
    }

    private static void insist(String what, Runnable change) {
        String[] refusal = {""};
        boolean done = Waiting.until(() -> {
            try {
                change.run();
                return true;
            } catch (RegistryException e) {
                refusal[0] = String.valueOf(e.getMessage());
                return false;
            }
        });
        if (!done) {
            throw new IllegalStateException("could not " + what + ": " + refusal[0]);
        }
    }

    @Override
    public void close() {
        super.close();
        operator.close();
    }
}
