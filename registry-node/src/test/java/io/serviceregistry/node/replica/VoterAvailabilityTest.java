package io.serviceregistry.node.replica;

import static io.serviceregistry.node.replica.ScriptedVoters.eventually;
import static io.serviceregistry.node.replica.ScriptedVoters.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.serviceregistry.node.peer.VoterExitDetector;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.RealSocketErrors;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

/** Tests what a replica concludes from voters that fail, lag or exit. */
class VoterAvailabilityTest {
    private static final Throwable REFUSED =
            Status.UNAVAILABLE.withCause(new IOException("refused")).asException();

    private final ManualClock clock = new ManualClock();
    private final VoterTracker voters = new VoterTracker(
            ScriptedVoters.newCluster(List.of("n1", "n2", "n3", "n4")), new RecordingFaultHandler(), clock);

    @Test
    void halfOfTheVotersAreNoQuorumAndTheReplicaGetsFiveSecondsToResume() {
        clock.advance(Duration.ofMinutes(1));
        exit("n1");
        assertThat(voters.lackedQuorumRecently()).isFalse();
        exit("n2");
        assertThat(voters.mayHaveQuorum()).isFalse();
        assertThat(voters.lackedQuorumRecently()).isTrue();

        voters.onResponse("n2", ready("n2").build(), 0);
        clock.advance(Duration.ofMillis(4_999));
        assertThat(voters.lackedQuorumRecently()).isTrue();
        clock.advance(Duration.ofMillis(1));
        assertThat(voters.lackedQuorumRecently()).isFalse();
    }

    @Test
    void votersThatStayUnreachableAfterTheirExitMayHaveAQuorumAfterTwoMinutes() {
        exit("n1");
        exit("n2");
        failFor(60, Status.DEADLINE_EXCEEDED.asException());
        failFor(59, Status.UNAVAILABLE.withCause(new UnknownHostException()).asException());
        assertThat(voters.mayHaveQuorum()).isFalse();

        failFor(5, Status.DEADLINE_EXCEEDED.asException());
        assertThat(voters.mayHaveQuorum()).isTrue();
        assertThat(voters.lackedQuorumRecently()).isFalse();
    }

    @Test
    void votersThatHaveRefusedEveryConnectionSinceTheStartAreDown() {
        failFor(600, RealSocketErrors.refusedConnection());

        assertThat(voters.mayHaveQuorum()).isFalse();
    }

    @Test
    void votersThatWereNotReadyBeforeAPartitionMayHaveAQuorum() {
        List.of("n1", "n2")
                .forEach(id -> voters.onResponse(id, ready(id).setReady(false).build(), 0));
        assertThat(voters.mayHaveQuorum()).isFalse();

        failFor(1, RealSocketErrors.refusedConnection());
        assertThat(voters.mayHaveQuorum()).isTrue();
    }

    @Test
    void amongVotersThatAreNotReadyOneWithALeaderIsFollowed() {
        voters.onResponse("n1", ready("n1").build(), 0);
        exit("n1");
        assertThat(voters.prefersOtherThan("n1")).isFalse();

        voters.onResponse("n2", ready("n2").setReady(false).setHasLeader(false).build(), 0);
        voters.onResponse("n3", ready("n3").setReady(false).build(), 0);

        assertThat(voters.sources()).containsExactly("n3");
    }

    @Test
    void aVoterWhoseFeedFailedIsAvoidedOnlyForAWhile() {
        voters.onFeedFailure("n2");
        clock.advance(VoterTracker.AVOIDANCE.minusNanos(1));
        List.of("n2", "n3").forEach(id -> voters.onResponse(id, ready(id).build(), 0));
        assertThat(voters.sources()).containsExactly("n3");

        clock.advance(Duration.ofNanos(1));
        assertThat(voters.sources()).containsExactly("n2", "n3");
    }

    @Test
    void aClosedConnectionShowsAnExitAfterARefusalButNotAfterATimeout() {
        exit("n1");
        voters.onFailure("n2", Status.DEADLINE_EXCEEDED.asException());
        exit("n2");
        assertThat(voters.mayHaveQuorum()).isTrue();

        voters.onFailure("n3", REFUSED);
        exit("n3");
        assertThat(voters.mayHaveQuorum()).isFalse();
    }

    @Test
    void eachUnusableVoterIsNamedWithItsProblem() {
        assertThat(voters.problems()).hasSize(4).allMatch(problem -> problem.endsWith("has not responded yet"));

        voters.onResponse("n1", ready("n1").setReady(false).build(), 0);
        voters.onFailure("n2", Status.DEADLINE_EXCEEDED.asException());
        voters.onFailure("n3", REFUSED);
        voters.onFailure(
                "n4", Status.UNAVAILABLE.withCause(new SSLException("alert")).asException());

        assertThat(voters.problems())
                .startsWith("n1 is not ready", "n2 does not respond", "n3 cannot be reached (refused)")
                .last()
                .asString()
                .startsWith("n4 fails the TLS handshake");
    }

    @Test
    void votersThatCloseTheirIdleCallsCountAsExitedAndAreWatchedAgainLater() {
        List<ServerCall<?, ?>> calls = new CopyOnWriteArrayList<>();
        BindableService service = () -> ServerServiceDefinition.builder(PeerServiceGrpc.SERVICE_NAME)
                .addMethod(PeerServiceGrpc.getExchangeMethod(), (call, headers) -> {
                    calls.add(call);
                    return new ServerCall.Listener<>() {};
                })
                .build();
        try (ScriptedVoters cluster = new ScriptedVoters(service);
                VoterExitDetector detector = new VoterExitDetector(
                        cluster.peers, cluster.tracker::isInContact, cluster.tracker::onOrderlyClose)) {
            cluster.respond("n1", "n2");
            List.of("n3", "n1", "n1", "n2").forEach(detector::watch);
            eventually(() -> assertThat(calls).hasSize(2));

            calls.forEach(call -> call.close(Status.UNAVAILABLE, new Metadata()));

            eventually(() -> {
                // Two failures return to the address at which the voter listens.
                List.of("n1", "n1", "n2", "n2").forEach(id -> cluster.tracker.onFailure(id, REFUSED));
                assertThat(cluster.tracker.mayHaveQuorum()).isFalse();
            });
            cluster.respond("n1");
            detector.watch("n1");
            eventually(() -> assertThat(calls).hasSize(3));
        }
    }

    private void failFor(int seconds, Throwable failure) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            List.of("n1", "n2").forEach(id -> voters.onFailure(id, failure));
        }
    }

    private void exit(String id) {
        voters.onOrderlyClose(id);
        voters.onFailure(id, REFUSED);
    }
}
