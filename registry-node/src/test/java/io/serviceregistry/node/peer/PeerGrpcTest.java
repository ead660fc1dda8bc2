package io.serviceregistry.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.raft.ThrottledLink;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.Peers.ForwardedCommand;
import io.serviceregistry.node.replication.Peers.ForwardedOutcome;
import io.serviceregistry.node.replication.Peers.ReadIndexAnswer;
import io.serviceregistry.node.rpc.TestedDoor;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.HangUps;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.Plaintext;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests requests between two nodes over real sockets. */
class PeerGrpcTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Position POSITION = new Position(17, 23, 4, 1_000);

    private final Queue<ForwardedCommand> received = new ConcurrentLinkedQueue<>();
    private final Queue<CompletableFuture<ForwardedOutcome>> answers = new ArrayDeque<>();
    private final List<String> readers = Collections.synchronizedList(new ArrayList<>());
    private volatile ReadIndexAnswer readIndex = new ReadIndexAnswer.Retry();
    private final ManualClock clock = new ManualClock();
    private TestedDoor door;
    private PeerGrpcClient client;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open(
                command -> {
                    received.add(command);
                    return Objects.requireNonNull(answers.poll());
                },
                (caller, term) -> {
                    readers.add(caller + '@' + term);
                    return CompletableFuture.completedFuture(readIndex);
                });
        client = client("local");
    }

    @AfterEach
    void close() throws Exception {
        client.close();
        door.close();
    }

    @Test
    void forwardedCommandsArriveAsTheyWereSentInTheirOrder() {
        List<ForwardedCommand> sent = List.of(
                new ForwardedCommand(
                        Lane.RENEWAL, LoggedCommand.internal(Fixtures.renew(3, 1, 2)), Duration.ofMillis(900)),
                new ForwardedCommand(
                        Lane.REGISTRATION,
                        new LoggedCommand(
                                new RequestId("client", 7, 5, 12_000), 34_000, Fixtures.register("payments/i-1")),
                        Duration.ofSeconds(30)),
                new ForwardedCommand(Lane.LEAVE, LoggedCommand.internal(Fixtures.deregister("a/b", 9)), Duration.ZERO),
                new ForwardedCommand(Lane.READ, LoggedCommand.internal(new Barrier()), Duration.ofMillis(1)));
        sent.forEach(command -> answers.add(done(ForwardedOutcome.INDETERMINATE)));

        assertThat(client.forward("n1", sent, TIMEOUT).join()).hasSize(4);
        assertThat(received).containsExactlyElementsOf(sent);
    }

    @Test
    void stateDigestsAreAskedByLogIndexAndMayBeMissing() throws Exception {
        assertThat(client.stateDigest("n1", 41, TIMEOUT).join()).hasValue(42);
        assertThat(client.stateDigest("n1", 0, TIMEOUT).join()).isEmpty();
    }

    /** A peer request often serves other callers than the one whose call triggered it. */
    @Test
    void aQuestionOutlivesTheCallThatBeganIt() throws Exception {
        CancellableContext served = Context.current().withCancellation();
        served.cancel(null);
        assertThat(served.call(() -> client.stateDigest("n1", 41, TIMEOUT)).join())
                .hasValue(42);
    }

    @Test
    void outcomesComeBackInTheOrderOfTheirCommands() {
        List<ForwardedOutcome> outcomes = List.of(
                applied(new Outcome.Registered(12)),
                applied(new Outcome.Updated(16)),
                applied(Outcome.DONE),
                applied(new Outcome.Rejected(Rejection.REVISION_MISMATCH, 15)),
                applied(new Outcome.Renewed(List.of(1L), List.of(2L, 3L), List.of())),
                new ForwardedOutcome(null, Reason.NOT_LEADER),
                new ForwardedOutcome(null, Reason.OVERLOADED),
                new ForwardedOutcome(null, Reason.DEADLINE_PASSED),
                ForwardedOutcome.INDETERMINATE);
        List<CompletableFuture<ForwardedOutcome>> pending = new ArrayList<>();
        outcomes.forEach(outcome -> pending.add(new CompletableFuture<>()));
        answers.addAll(pending);

        var forwarded = client.forward("n1", Collections.nCopies(outcomes.size(), barrier()), TIMEOUT);
        await().untilAsserted(() -> assertThat(received).hasSize(outcomes.size()));
        for (int i = outcomes.size() - 1; i >= 0; i--) {
            pending.get(i).complete(outcomes.get(i));
        }
        assertThat(forwarded.join()).containsExactlyElementsOf(outcomes);
    }

    @ParameterizedTest
    @CsvSource({"NO_LEADER", "STOPPING", "NOT_LEADER"})
    void whoeverCannotLeadSendsTheCallerOn(Reason reason) {
        answers.add(done(new ForwardedOutcome(null, reason)));
        assertThat(client.forward("n1", List.of(barrier()), TIMEOUT).join())
                .containsExactly(new ForwardedOutcome(null, Reason.NOT_LEADER));
    }

    @Test
    void readIndexIsAskedInTheCallersNameAndTerm() {
        for (ReadIndexAnswer answer : List.of(
                new ReadIndexAnswer.Index(0),
                new ReadIndexAnswer.Index(4_711),
                new ReadIndexAnswer.Retry(),
                new ReadIndexAnswer.UseLogBarrier())) {
            readIndex = answer;
            assertThat(client.readIndex("n1", 9, TIMEOUT).join()).isEqualTo(answer);
        }
        assertThat(readers).containsOnly("n2@9");
    }

    @Test
    void nodeTellsItsTermAndItself() {
        assertThat(client.currentTerm("n1", TIMEOUT).join()).isEqualTo(7);
        assertThat(client.statusOf("n1", TIMEOUT).join()).isEqualTo(door.status());
    }

    @Test
    void callFromAnotherClusterIsRefused() {
        try (PeerGrpcClient stranger = client("other")) {
            for (CompletableFuture<?> call : List.of(
                    stranger.forward("n1", List.of(barrier()), TIMEOUT),
                    stranger.readIndex("n1", 7, TIMEOUT),
                    stranger.currentTerm("n1", TIMEOUT),
                    stranger.statusOf("n1", TIMEOUT))) {
                assertThat(failure(call).getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
                assertThat(failure(call).getDescription()).isEqualTo("cluster.id: other (expected: local)");
            }
        }
        assertThat(received).isEmpty();
        assertThat(readers).isEmpty();
    }

    @Test
    void callForAnotherNodeIsRejected() {
        try (PeerGrpcClient misled =
                new PeerGrpcClient("local", "n2", id -> Optional.of(door.peerAddress()), Plaintext.TLS, clock)) {
            for (CompletableFuture<?> call : List.of(
                    misled.forward("n3", List.of(barrier()), TIMEOUT),
                    misled.readIndex("n3", 7, TIMEOUT),
                    misled.currentTerm("n3", TIMEOUT),
                    misled.stateDigest("n3", 41, TIMEOUT),
                    misled.statusOf("n3", TIMEOUT))) {
                assertThat(failure(call).getDescription()).isEqualTo("this is n1, the call is for n3");
            }
        }
        assertThat(received).isEmpty();
        assertThat(readers).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"local, n3", "other, n1"})
    void aConnectionToTheWrongNodeIsReplaced(String clusterId, String recipient) throws Exception {
        try (ThrottledLink link = ThrottledLink.to("127.0.0.1:" + door.peers.port());
                PeerGrpcClient misled = new PeerGrpcClient(
                        clusterId,
                        "n2",
                        id -> Optional.of(Address.parse("peer", link.address())),
                        Plaintext.TLS,
                        clock)) {
            whileTimePasses(() -> {
                assertThat(failure(misled.currentTerm(recipient, TIMEOUT)).getCode())
                        .isEqualTo(Status.Code.FAILED_PRECONDITION);
                assertThat(link.connections()).isGreaterThan(1);
            });
        }
    }

    @Test
    void nodeThatNobodyKnowsIsNotCalled() {
        assertThatThrownBy(() -> client.currentTerm("n9", TIMEOUT).join())
                .hasCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("n9");
    }

    @Test
    void restartedNodeIsFoundAgainSoon() throws Exception {
        assertThat(client.currentTerm("n1", TIMEOUT).join()).isEqualTo(7);
        int port = door.peers.port();
        door.peers.close(Duration.ofSeconds(5));
        try (HangUps down = new HangUps(port)) {
            whileTimePasses(() -> {
                assertThat(failure(client.currentTerm("n1", TIMEOUT)).isOk()).isFalse();
                assertThat(down.dials()).isGreaterThanOrEqualTo(HangUps.MORE_THAN_GRPC_DIALS);
            });
        }

        PeerServer restarted = new PeerServer(
                "n1",
                TestedDoor.loopback("peer", port),
                List.of(new PeerGrpcService(
                        TestedDoor.CLUSTER,
                        door.consensus,
                        command -> done(ForwardedOutcome.INDETERMINATE),
                        (caller, term) -> CompletableFuture.completedFuture(readIndex),
                        index -> OptionalLong.empty(),
                        door::status)));
        try {
            restarted.start();
            whileTimePasses(
                    () -> assertThat(failure(client.currentTerm("n1", TIMEOUT))).isEqualTo(Status.OK));
        } finally {
            restarted.close(Duration.ofSeconds(5));
        }
    }

    @Test
    void aConnectionThatSwallowsEverythingIsLeftByTheNextCall() throws Exception {
        Duration patience = Duration.ofMillis(100);
        try (ServerSocket blackHole = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                PeerGrpcClient caller = new PeerGrpcClient(
                        "local",
                        "n2",
                        id -> Optional.of(TestedDoor.address("127.0.0.1", blackHole.getLocalPort())),
                        Plaintext.TLS,
                        clock)) {
            blackHole.setSoTimeout(10_000);
            assertThat(failure(caller.currentTerm("n1", patience)).getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
            Socket first = blackHole.accept();

            clock.advance(PeerLink.SILENT_FOR);
            CompletableFuture<Long> next = caller.currentTerm("n1", Duration.ofMinutes(1));
            Socket second = blackHole.accept();
            assertThat(second.getPort()).isNotEqualTo(first.getPort());
            assertThat(next).isNotDone();
            first.close();
            second.close();
        }
    }

    /** Retries an assertion, and advances the client's clock by one reconnect interval before each attempt. */
    private void whileTimePasses(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    clock.advance(PeerLink.RECONNECT_EVERY);
                    assertion.run();
                });
    }

    private PeerGrpcClient client(String clusterId) {
        Address n1 = door.peerAddress();
        return new PeerGrpcClient(
                clusterId, "n2", id -> id.equals("n1") ? Optional.of(n1) : Optional.empty(), Plaintext.TLS, clock);
    }

    private static ForwardedCommand barrier() {
        return new ForwardedCommand(Lane.READ, LoggedCommand.internal(new Barrier()), Duration.ofSeconds(1));
    }

    private static ForwardedOutcome applied(Outcome outcome) {
        return new ForwardedOutcome(new Result(POSITION, outcome), null);
    }

    private static CompletableFuture<ForwardedOutcome> done(ForwardedOutcome outcome) {
        return CompletableFuture.completedFuture(outcome);
    }

    private static Status failure(CompletableFuture<?> call) {
        try {
            call.join();
            return Status.OK;
        } catch (CompletionException e) {
            assertThat(e).hasCauseInstanceOf(StatusRuntimeException.class);
            return Status.fromThrowable(e);
        }
    }
}
