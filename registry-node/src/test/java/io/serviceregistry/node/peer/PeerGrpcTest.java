package io.serviceregistry.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.DisconnectingServer;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
    private static final CommandPosition POSITION = new CommandPosition(17, 23, 4, 1_000);

    private final Queue<ForwardedCommand> received = new ConcurrentLinkedQueue<>();
    private final Queue<CompletableFuture<ForwardedOutcome>> nextOutcomes = new ArrayDeque<>();
    private final List<String> readers = Collections.synchronizedList(new ArrayList<>());
    private volatile ReadIndexResult readIndex = new ReadIndexResult.Retry();
    private final ManualClock clock = new ManualClock();
    private GrpcApiFixture server;
    private PeerGrpcClient client;

    @BeforeEach
    void open() throws Exception {
        server = GrpcApiFixture.open(
                command -> {
                    received.add(command);
                    return Objects.requireNonNull(nextOutcomes.poll());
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
        server.close();
    }

    @Test
    void aNodeWithoutTheConsumerServiceIsReportedAsUnsupported() {
        ConsumerRange range = new ConsumerRange(new ServiceKey("default", "ledger"), "", 1);

        assertThat(client.consumersOf("n1", range, TIMEOUT).join().coverage()).isEqualTo(Coverage.UNSUPPORTED);
    }

    @Test
    void aQueryForConsumersRequestsARowForEachReportedService() {
        ConsumerRange range = new ConsumerRange(new ServiceKey("default", "ledger"), "", 1);

        assertThat(PeerConsumerMapper.toSchema(range).getByReportedService()).isTrue();
    }

    @Test
    void forwardedCommandsArriveAsTheyWereSentInTheirOrder() {
        List<ForwardedCommand> sent = List.of(
                new ForwardedCommand(
                        WritePriority.RENEWAL, LoggedCommand.internal(Fixtures.renew(3, 1, 2)), Duration.ofMillis(900)),
                new ForwardedCommand(
                        WritePriority.REGISTRATION,
                        new LoggedCommand(
                                new RequestId("client", 7, 5, 12_000), 34_000, Fixtures.register("payments/i-1")),
                        Duration.ofSeconds(30)),
                new ForwardedCommand(
                        WritePriority.LEAVE, LoggedCommand.internal(Fixtures.deregister("a/b", 9)), Duration.ZERO),
                new ForwardedCommand(WritePriority.READ, LoggedCommand.internal(new Barrier()), Duration.ofMillis(1)));
        sent.forEach(command -> nextOutcomes.add(done(ForwardedOutcome.INDETERMINATE)));

        assertThat(client.forward("n1", sent, TIMEOUT).join()).hasSize(4);
        assertThat(received).containsExactlyElementsOf(sent);
    }

    @Test
    void stateDigestsAreRequestedByLogIndexAndMayBeMissing() throws Exception {
        assertThat(client.stateDigest("n1", 41, TIMEOUT).join()).hasValue(42);
        assertThat(client.stateDigest("n1", 0, TIMEOUT).join()).isEmpty();
    }

    /** A peer request often serves other callers than the one whose call triggered it. */
    @Test
    void aPeerRequestOutlivesTheCallThatTriggeredIt() throws Exception {
        CancellableContext served = Context.current().withCancellation();
        served.cancel(null);
        assertThat(served.call(() -> client.stateDigest("n1", 41, TIMEOUT)).join())
                .hasValue(42);
    }

    @Test
    void outcomesComeBackInTheOrderOfTheirCommands() {
        List<ForwardedOutcome> outcomes = List.of(
                applied(new CommandOutcome.Registered(12)),
                applied(new CommandOutcome.Updated(16)),
                applied(CommandOutcome.DONE),
                applied(new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, 15)),
                applied(new CommandOutcome.Renewed(List.of(1L), List.of(2L, 3L), List.of())),
                new ForwardedOutcome(null, Reason.NOT_LEADER),
                new ForwardedOutcome(null, Reason.OVERLOADED),
                new ForwardedOutcome(null, Reason.DEADLINE_PASSED),
                ForwardedOutcome.INDETERMINATE);
        List<CompletableFuture<ForwardedOutcome>> pending = new ArrayList<>();
        outcomes.forEach(outcome -> pending.add(new CompletableFuture<>()));
        nextOutcomes.addAll(pending);

        var forwarded = client.forward("n1", Collections.nCopies(outcomes.size(), barrier()), TIMEOUT);
        await().untilAsserted(() -> assertThat(received).hasSize(outcomes.size()));
        for (int i = outcomes.size() - 1; i >= 0; i--) {
            pending.get(i).complete(outcomes.get(i));
        }
        assertThat(forwarded.join()).containsExactlyElementsOf(outcomes);
    }

    @ParameterizedTest
    @CsvSource({"NO_LEADER", "STOPPING", "NOT_LEADER"})
    void aNodeThatCannotProposeReturnsNotLeader(Reason reason) {
        nextOutcomes.add(done(new ForwardedOutcome(null, reason)));
        assertThat(client.forward("n1", List.of(barrier()), TIMEOUT).join())
                .containsExactly(new ForwardedOutcome(null, Reason.NOT_LEADER));
    }

    @Test
    void readIndexRequestCarriesTheCallersIdAndTerm() {
        for (ReadIndexResult response : List.of(
                new ReadIndexResult.Index(0),
                new ReadIndexResult.Index(4_711),
                new ReadIndexResult.Retry(),
                new ReadIndexResult.UseLogBarrier())) {
            readIndex = response;
            assertThat(client.readIndex("n1", 9, TIMEOUT).join()).isEqualTo(response);
        }
        assertThat(readers).containsOnly("n2@9");
    }

    @Test
    void nodeReturnsItsTermAndStatus() {
        assertThat(client.currentTerm("n1", TIMEOUT).join()).isEqualTo(7);
        assertThat(client.statusOf("n1", TIMEOUT).join()).isEqualTo(server.status());
    }

    @Test
    void aNodeAnnouncesItsOverloadAndItsShutdown() {
        client.statusOf("n1", TIMEOUT).join();
        client.announceStop("n1", TIMEOUT).join();
        assertThat(server.announcements()).containsExactly("n2 is stopping");

        assertThat(client.announceOverload("n1", TIMEOUT).join()).isTrue();
        assertThat(server.announcements()).containsExactly("n2 is stopping", "n2 is overloaded");
    }

    @Test
    void callFromAnotherClusterIsRejected() {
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
        try (PeerGrpcClient misled = new PeerGrpcClient(
                OriginSource.unidentified("local", "n2"),
                id -> Optional.of(server.peerAddress()),
                PlaintextFixtures.TLS,
                clock)) {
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
        try (TcpProxy link = TcpProxy.to(new InetSocketAddress("127.0.0.1", server.peers.port()));
                PeerGrpcClient misled = new PeerGrpcClient(
                        OriginSource.unidentified(clusterId, "n2"),
                        id -> Optional.of(HostPort.parse("peer", link.hostAndPort())),
                        PlaintextFixtures.TLS,
                        clock)) {
            awaitAdvancingClock(() -> {
                assertThat(failure(misled.currentTerm(recipient, TIMEOUT)).getCode())
                        .isEqualTo(Status.Code.FAILED_PRECONDITION);
                assertThat(link.acceptedConnections()).isGreaterThan(1);
            });
        }
    }

    @Test
    void callToAnUnknownNodeFails() {
        assertThatThrownBy(() -> client.currentTerm("n9", TIMEOUT).join())
                .hasCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("n9");
    }

    @Test
    void reconnectsQuicklyToARestartedNode() throws Exception {
        assertThat(client.currentTerm("n1", TIMEOUT).join()).isEqualTo(7);
        int port = server.peers.port();
        server.peers.close(Duration.ofSeconds(5));
        try (DisconnectingServer down = new DisconnectingServer(port)) {
            awaitAdvancingClock(() -> {
                assertThat(failure(client.currentTerm("n1", TIMEOUT)).isOk()).isFalse();
                assertThat(down.connections())
                        .isGreaterThanOrEqualTo(DisconnectingServer.MORE_THAN_GRPC_BACKOFF_ALLOWS);
            });
        }

        PeerServer restarted = new PeerServer(
                OriginSource.unidentified("local", "n1"),
                GrpcApiFixture.loopback("peer", port),
                List.of(new PeerGrpcService(
                        GrpcApiFixture.CLUSTER,
                        server.consensus,
                        command -> done(ForwardedOutcome.INDETERMINATE),
                        (caller, term) -> CompletableFuture.completedFuture(readIndex),
                        index -> OptionalLong.empty(),
                        server::status,
                        stopping -> {},
                        overloaded -> false)));
        try {
            restarted.start();
            awaitAdvancingClock(
                    () -> assertThat(failure(client.currentTerm("n1", TIMEOUT))).isEqualTo(Status.OK));
        } finally {
            restarted.close(Duration.ofSeconds(5));
        }
    }

    @Test
    void theNextCallReplacesAnUnresponsiveConnection() throws Exception {
        Duration shortTimeout = Duration.ofMillis(100);
        try (ServerSocket blackHole = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                PeerGrpcClient caller = new PeerGrpcClient(
                        OriginSource.unidentified("local", "n2"),
                        id -> Optional.of(GrpcApiFixture.address("127.0.0.1", blackHole.getLocalPort())),
                        PlaintextFixtures.TLS,
                        clock)) {
            blackHole.setSoTimeout(10_000);
            assertThat(failure(caller.currentTerm("n1", shortTimeout)).getCode())
                    .isEqualTo(Status.Code.DEADLINE_EXCEEDED);
            Socket first = blackHole.accept();

            clock.advance(PeerChannel.UNRESPONSIVE_TIMEOUT);
            CompletableFuture<Long> next = caller.currentTerm("n1", Duration.ofMinutes(1));
            Socket second = blackHole.accept();
            assertThat(second.getPort()).isNotEqualTo(first.getPort());
            assertThat(next).isNotDone();
            first.close();
            second.close();
        }
    }

    /** Retries an assertion, and advances the client's clock by one reconnect interval before each attempt. */
    private void awaitAdvancingClock(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    clock.advance(PeerChannel.RECONNECT_INTERVAL);
                    assertion.run();
                });
    }

    private PeerGrpcClient client(String clusterId) {
        HostPort n1 = server.peerAddress();
        return new PeerGrpcClient(
                OriginSource.unidentified(clusterId, "n2"),
                id -> id.equals("n1") ? Optional.of(n1) : Optional.empty(),
                PlaintextFixtures.TLS,
                clock);
    }

    private static ForwardedCommand barrier() {
        return new ForwardedCommand(WritePriority.READ, LoggedCommand.internal(new Barrier()), Duration.ofSeconds(1));
    }

    private static ForwardedOutcome applied(CommandOutcome outcome) {
        return new ForwardedOutcome(new CommandResult(POSITION, outcome), null);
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
