package io.serviceregistry.node.replica;

import static io.serviceregistry.node.replica.ScriptedVoters.eventually;
import static io.serviceregistry.node.replica.ScriptedVoters.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.peer.PeerResponses;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class FollowerDelayProbeTest {
    private final AtomicLong leaderIndex = new AtomicLong();
    private volatile boolean caughtUp;

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AutoClose
    private final ScriptedVoters voters = new ScriptedVoters(new ReplicaServiceGrpc.ReplicaServiceImplBase() {
        @Override
        public void report(ReplicaReportRequest request, StreamObserver<ReplicaReportResponse> call) {
            PeerResponses.send(
                    call,
                    ready("n2").setLogIndex(caughtUp ? leaderIndex.get() : 0).build());
        }
    });

    private final FollowerDelayProbe probe = new FollowerDelayProbe(voters.peers, voters.tracker, timer);

    @Test
    void aFollowerIsSlowOnlyWhileItStillLacksTheLeadersEntryAfterTheDelay() {
        voters.respond("n2");
        awaitSources("n3");

        caughtUp = true;

        awaitSources("n2", "n3");
    }

    /** Reports new entries, which n2 never has at the time of the report. */
    private void awaitSources(String... expected) {
        eventually(() -> {
            long index = leaderIndex.incrementAndGet();
            voters.tracker.onResponse("n1", ready("n1").setLogIndex(index).build(), 0);
            voters.tracker.onResponse("n3", ready("n3").setLogIndex(index).build(), 0);
            probe.onReport();
            assertThat(voters.tracker.sources()).containsExactly(expected);
        });
    }
}
