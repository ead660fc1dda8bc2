package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that gets little CPU time can be elected long before it has opened its client ports. */
class LatePortsClusterTest {
    private static final Duration TTL = Duration.ofSeconds(8);
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private volatile CompletableFuture<Void> mayOpen = CompletableFuture.completedFuture(null);
    private volatile RatisNode raft;
    private volatile ViewPublisher views;

    private final NodeTestHooks hooks = new NodeTestHooks() {
        @Override
        public void beforeClientPorts() {
            mayOpen.join();
        }

        @Override
        public Replicator replicator(RatisNode member, ViewPublisher publisher) {
            views = publisher;
            raft = member;
            return member.replicator();
        }
    };

    @Test
    void noLeaseExpiresBeforeTheLeaderHasOpenedItsPorts(@TempDir Path directory) throws Exception {
        try (var nodes = new InProcessCluster(1, directory, "", id -> hooks)) {
            await().atMost(MAX_WAIT).until(() -> nodes.status("n1").getReady());
            long leaseId = nodes.registration("n1").register(registration()).getLeaseId();
            RatisNode stopped = raft;
            nodes.stop("n1");
            mayOpen = new CompletableFuture<>();
            try {
                nodes.startAsync("n1");
                await().atMost(MAX_WAIT)
                        .ignoreExceptions()
                        .until(() -> raft != stopped && raft.consensus().isLeaderReady() && millisLeft(leaseId) > 0);

                await().during(TTL.plusSeconds(1))
                        .atMost(TTL.multipliedBy(2))
                        .untilAsserted(() -> assertThat(millisLeft(leaseId)).isPositive());
            } finally {
                mayOpen.complete(null);
                await().atMost(MAX_WAIT).until(() -> nodes.isRunning("n1"));
            }
        }
    }

    private long millisLeft(long leaseId) {
        StateImage image = views.current().image();
        Lease lease = image.leases().get(leaseId);
        return lease == null ? 0 : lease.deadlineMillis() - image.timeMillis();
    }

    private static RegisterRequest registration() {
        return RegisterRequest.newBuilder()
                .setInstance(InstanceSpec.newBuilder()
                        .setKey(InstanceKey.newBuilder().setService("stock").setInstanceId("s1"))
                        .setLease(LeasePolicy.newBuilder().setTtlMillis(TTL.toMillis())))
                .build();
    }
}
