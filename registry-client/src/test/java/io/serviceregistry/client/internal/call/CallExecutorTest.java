package io.serviceregistry.client.internal.call;

import static io.serviceregistry.client.testkit.FakeNodeTransport.response;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.LimitExceededException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeNodeTransport;
import io.serviceregistry.client.testkit.FakeNodeTransport.Reply;
import io.serviceregistry.client.testkit.FakeNodeTransport.Sent;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests retries with three fake nodes in virtual time, a 10 s deadline and a 2 s attempt timeout. */
@SuppressWarnings("FutureReturnValueIgnored") // some tests check only the requests that are sent
class CallExecutorTest {

    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeNodeTransport nodes = new FakeNodeTransport(scheduler);
    private final NodeSelector selector =
            new NodeSelector(List.of("a:1", "b:1", "c:1"), new Random(ClientTestSeeds.seed()));
    private final RegistryTimeTracker registryTime = new RegistryTimeTracker();
    private final Backoff backoff =
            new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1), new SplittableRandom(ClientTestSeeds.seed()));
    private final CallExecutor caller =
            new CallExecutor(nodes, selector, scheduler, Runnable::run, backoff, registryTime);
    private final RequestIdAllocator ids = new RequestIdAllocator();
    private final RegistryRpcs calls = new RegistryRpcs(caller, ids, DEADLINE, ATTEMPT);

    private final String first = selector.ring().get(0);
    private final String second = selector.ring().get(1);
    private final String third = selector.ring().get(2);
    private final RegisterResponse granted = RegisterResponse.newBuilder()
            .setHeader(TestResponses.leader("n1", first, 10))
            .setLeaseId(7)
            .setTtlMillis(5_000)
            .build();
    private final DiscoverResponse found = DiscoverResponse.newBuilder()
            .setHeader(TestResponses.leader("n1", first, 10))
            .build();

    @BeforeEach
    void registryTimeIsKnown() {
        registryTime.observe(
                ResponseHeader.newBuilder().setRegistryTimeMillis(1_000).build(), true, scheduler.nowNanos());
    }

    @Nested
    class Retries {

        @Test
        void aHangingNodeCostsOneAttemptAndNotTheDeadline() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(second, request -> response(granted));
            CompletableFuture<RegisterResponse> call = register();
            scheduler.advance(ATTEMPT.plusMillis(200));
            assertThat(call).isCompletedWithValue(granted);
        }

        @Test
        void acceptsAResponseThatArrivesAfterTheAttemptTimeout() {
            allNodes(request -> new Reply.After(Duration.ofSeconds(4), granted));
            CompletableFuture<RegisterResponse> call = register();
            scheduler.advance(Duration.ofSeconds(4));
            assertThat(call).isCompletedWithValue(granted);
            assertThat(nodes.sent()).extracting(Sent::address).containsExactly(first, second);
        }

        @Test
        void sendsEachCallOnceWhileTheClusterIsSlow() {
            allNodes(request -> new Reply.After(Duration.ofSeconds(4), granted));
            for (int i = 0; i < 10; i++) {
                register();
                scheduler.advance(Duration.ofSeconds(5));
            }
            assertThat(nodes.sent()).as("only the first call is hedged").hasSize(11);

            scheduler.advance(Duration.ofSeconds(15));
            register();
            scheduler.advance(ATTEMPT.plusMillis(200));
            assertThat(nodes.sent()).as("the timeout is short again").hasSize(13);
        }

        @Test
        void waitsForAHungNodeOnlyOnceDuringAnElection() {
            allNodes(request -> response(TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER")));
            nodes.node(first, request -> new Reply.NoResponse());
            register();
            scheduler.advance(DEADLINE);
            assertThat(nodes.sent()).extracting(Sent::address).containsOnlyOnce(first);
        }

        @Test
        void laterCallsAvoidAHungNode() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(second, request -> response(found));
            discover();
            scheduler.advance(Duration.ofSeconds(3));
            nodes.sent().clear();
            for (int i = 0; i < 10; i++) {
                discover();
                scheduler.advance(Duration.ofMillis(10));
            }
            assertThat(nodes.sent()).extracting(Sent::address).containsOnly(second);
        }

        @Test
        void everyAttemptCarriesTheSameRequest() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(second, request -> response(TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER")));
            nodes.node(third, request -> response(granted));
            CompletableFuture<RegisterResponse> call = register();
            scheduler.advance(Duration.ofSeconds(4));
            assertThat(call).isCompletedWithValue(granted);
            assertThat(nodes.sent()).extracting(Sent::address).containsExactly(first, second, third);
            assertThat(nodes.sent())
                    .extracting(Sent::request)
                    .containsOnly(nodes.sent().get(0).request());
            assertThat(((RegisterRequest) nodes.sent().get(0).request())
                            .getRequestId()
                            .getSequence())
                    .isEqualTo(1);
        }

        @Test
        void startsANewRoundAfterAllNodesFailed() {
            nodes.node(first, inSequence(new Reply.ConnectionRefused(), response(found)));
            CompletableFuture<DiscoverResponse> call = discover();
            scheduler.advance(Duration.ofSeconds(2));
            assertThat(call).isCompletedWithValue(found);
            assertThat(nodes.sent().subList(0, 3))
                    .extracting(Sent::address)
                    .containsExactlyInAnyOrder(first, second, third);
        }

        @Test
        void doesNotRetryADefinitiveError() {
            nodes.node(
                    first,
                    request -> response(TestResponses.notApplied(Status.Code.RESOURCE_EXHAUSTED, "REGISTRY_FULL")));
            assertThat(failureOf(register(), Duration.ofSeconds(1))).isInstanceOf(LimitExceededException.class);
            assertThat(nodes.sent()).hasSize(1);
        }

        @Test
        void skipsAWrongAddressImmediatelyAndAvoidsItAfterwards() {
            nodes.node(first, request -> response(Status.UNIMPLEMENTED.asRuntimeException()));
            nodes.node(second, request -> response(found));
            for (int i = 0; i < 10; i++) {
                CompletableFuture<DiscoverResponse> call = discover();
                scheduler.advance(Duration.ofMillis(2));
                assertThat(call).isCompletedWithValue(found);
                scheduler.advance(Duration.ofMinutes(1));
            }
            assertThat(nodes.sent())
                    .filteredOn(sent -> sent.address().equals(first))
                    .hasSize(1);
        }

        @Test
        void failsIfAllAddressesAreWrong() {
            allNodes(request -> response(Status.UNIMPLEMENTED.asRuntimeException()));
            assertThat(failureOf(discover(), Duration.ofMillis(10)))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("the server is not a registry node");
            assertThat(nodes.sent()).hasSize(3);
        }

        @Test
        void usesAWrongAddressAgainOnceANodeRespondsThere() {
            nodes.node(first, inSequence(response(Status.UNIMPLEMENTED.asRuntimeException()), response(found)));
            CompletableFuture<DiscoverResponse> call = discover();
            scheduler.advance(DEADLINE);
            assertThat(call).as("the others are down").isCompletedWithValue(found);
        }

        @Test
        void honorsTheRequestedRetryDelay() {
            nodes.node(
                    first,
                    request -> response(TestResponses.error(
                            Status.Code.RESOURCE_EXHAUSTED, "OVERLOADED", Map.of("outcome", "not_applied"), 1_500)));
            nodes.node(second, request -> response(granted));
            register();
            scheduler.advance(Duration.ofSeconds(2));
            assertThat(nodes.sent()).hasSize(2);
            long waited = nodes.sent().get(1).atNanos() - nodes.sent().get(0).atNanos();
            assertThat(Duration.ofNanos(waited)).isBetween(Duration.ofMillis(1_500), Duration.ofMillis(1_600));
        }

        @Test
        void triesAnotherNodeImmediatelyAfterNoLeader() {
            nodes.node(
                    first,
                    request -> response(TestResponses.error(
                            Status.Code.UNAVAILABLE, "NO_LEADER", Map.of("outcome", "not_applied"), 1_500)));
            nodes.node(second, request -> response(granted));
            CompletableFuture<RegisterResponse> call = register();
            scheduler.advance(Duration.ofMillis(100));
            assertThat(call).isCompletedWithValue(granted);
        }

        @Test
        void honorsTheRetryDelayIfAllNodesReportNoLeader() {
            allNodes(request -> response(TestResponses.error(
                    Status.Code.UNAVAILABLE, "NO_LEADER", Map.of("outcome", "not_applied"), 1_500)));
            register();
            scheduler.advance(Duration.ofMillis(1_500));
            assertThat(nodes.sent()).hasSize(3);
            scheduler.advance(Duration.ofMillis(500));
            assertThat(nodes.sent()).hasSizeGreaterThan(3);
        }

        @Test
        void limitsTheAttemptsOfAPinnedCall() {
            CompletableFuture<StatusResponse> call =
                    calls.call(AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), "elsewhere:1");
            assertThat(failureOf(call, Duration.ofSeconds(1))).isInstanceOf(UnavailableException.class);
            assertThat(nodes.sent())
                    .extracting(Sent::address)
                    .containsExactly("elsewhere:1", "elsewhere:1", "elsewhere:1");
        }

        @Test
        void failsImmediatelyIfTheRetryDelayExceedsTheDeadline() {
            nodes.node(
                    first,
                    request -> response(TestResponses.error(
                            Status.Code.RESOURCE_EXHAUSTED, "OVERLOADED", Map.of("outcome", "not_applied"), 20_000)));
            RegistryException failure = failureOf(register(), Duration.ofMillis(10));
            assertThat(failure).isInstanceOf(UnavailableException.class);
            assertThat(failure.reason()).isEqualTo(ErrorReason.OVERLOADED);
        }

        @Test
        void doesNotRetryACallWithoutIdThatMayHaveBeenApplied() {
            nodes.node(first, request -> response(Status.UNAVAILABLE.asRuntimeException()));
            CompletableFuture<?> call = calls.call(
                    AdminServiceGrpc.getTransferLeadershipMethod(),
                    TransferLeadershipRequest.getDefaultInstance(),
                    null);
            assertThat(failureOf(call, Duration.ofSeconds(1))).isInstanceOf(IndeterminateException.class);
            assertThat(nodes.sent()).hasSize(1);
        }

        @Test
        void retriesACallWithoutIdThatWasNotApplied() {
            CompletableFuture<?> call = calls.call(
                    AdminServiceGrpc.getTransferLeadershipMethod(),
                    TransferLeadershipRequest.getDefaultInstance(),
                    null);
            assertThat(failureOf(call, DEADLINE)).isInstanceOf(UnavailableException.class);
            assertThat(nodes.sent()).hasSizeGreaterThan(3);
        }
    }

    @Nested
    class Outcomes {

        @Test
        void timeoutMessageReportsTheDurationOfTheWholeCall() {
            allNodes(request -> new Reply.NoResponse());
            assertThat(failureOf(discover(), DEADLINE))
                    .hasMessageMatching("Discover, last attempt at [abc]:1: no response within 10 s");
        }

        @Test
        void reportsNoLeaderEvenIfOtherNodesHangOrAreDown() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(second, request -> response(TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER")));
            assertThat(failureOf(register(), DEADLINE))
                    .isInstanceOf(IndeterminateException.class)
                    .hasMessageContaining("one of which may have been applied; Register at " + second + ": NO_LEADER");
            assertThat(failureOf(discover(), DEADLINE).reason()).isEqualTo(ErrorReason.NO_LEADER);
        }

        @Test
        void whenAllNodesHangAWriteIsIndeterminateAtTheDeadline() {
            allNodes(request -> new Reply.NoResponse());
            CompletableFuture<RegisterResponse> call = register();
            scheduler.advance(DEADLINE.minusSeconds(2).minusMillis(200));
            assertThat(call).isNotDone();
            RegistryException failure = failureOf(call, Duration.ofMillis(2_200));
            assertThat(failure).isInstanceOf(IndeterminateException.class);
            assertThat(failure.isRetrySafe()).isFalse();
        }

        @Test
        void whenAllNodesHangAReadIsUnavailable() {
            allNodes(request -> new Reply.NoResponse());
            RegistryException failure = failureOf(discover(), DEADLINE);
            assertThat(failure).isInstanceOf(UnavailableException.class);
            assertThat(failure.isRetrySafe()).isTrue();
        }

        @Test
        void writeIsNotAppliedIfAllConnectionsAreRefused() {
            RegistryException failure = failureOf(register(), DEADLINE);
            assertThat(failure).isInstanceOf(UnavailableException.class);
            assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(failure.reason()).isEqualTo(ErrorReason.UNREACHABLE);
        }

        @Test
        void oneAttemptThatMayHaveBeenAppliedOutweighsAllThatWereNot() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(second, request -> response(TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER")));
            nodes.node(third, request -> response(TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER")));
            assertThat(failureOf(register(), DEADLINE)).isInstanceOf(IndeterminateException.class);
        }

        @Test
        void accessErrorAfterATimeoutIsIndeterminate() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(second, request -> response(Status.PERMISSION_DENIED.asRuntimeException()));
            assertThat(failureOf(register(), DEADLINE)).isInstanceOf(IndeterminateException.class);
        }

        @Test
        void definitiveErrorAfterATimeoutIsReported() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(
                    second,
                    request -> response(TestResponses.notApplied(Status.Code.ALREADY_EXISTS, "INSTANCE_EXISTS")));
            assertThat(failureOf(register(), DEADLINE)).isInstanceOf(InstanceExistsException.class);
        }

        @Test
        void releasesTheRequestIdOnlyWhenTheCallCompletes() {
            nodes.node(first, request -> new Reply.NoResponse());
            nodes.node(second, request -> response(granted));
            register();
            assertThat(ids.pendingCount()).isEqualTo(1);
            scheduler.advance(Duration.ofSeconds(3));
            assertThat(ids.pendingCount()).isZero();
        }

        @Test
        void closeFailsEveryCall() {
            allNodes(request -> new Reply.NoResponse());
            CompletableFuture<RegisterResponse> write = register();
            CompletableFuture<DiscoverResponse> read = discover();
            scheduler.advance(Duration.ofMillis(10));
            caller.close();
            assertThat(failureOf(write, Duration.ZERO)).isInstanceOf(IndeterminateException.class);
            assertThat(failureOf(read, Duration.ZERO)).isInstanceOf(UnavailableException.class);
            assertThat(failureOf(register(), Duration.ZERO).reason()).isEqualTo(ErrorReason.CANCELLED);
        }

        @Test
        void closingWhileAWriteIsBeingSentReportsItAsIndeterminate() {
            nodes.node(second, request -> {
                caller.close();
                return new Reply.NoResponse();
            });
            assertThat(failureOf(register(), Duration.ofSeconds(1)).outcome()).isEqualTo(Outcome.INDETERMINATE);
        }

        @Test
        void aRejectedHedgeDoesNotHideAPendingWrite() {
            allNodes(request -> response(Status.PERMISSION_DENIED.asRuntimeException()));
            nodes.node(first, request -> new Reply.NoResponse());
            assertThat(failureOf(register(), DEADLINE).outcome()).isEqualTo(Outcome.INDETERMINATE);
        }
    }

    @Nested
    class Leader {

        @Test
        void onlyHeavyWritesGoToTheLeaderReportedInAHeader() {
            allNodes(request -> reply(request, TestResponses.follower("n1", "n9", "leader:1", 10)));
            nodes.node("leader:1", request -> response(granted));
            discover();
            scheduler.advance(Duration.ofMillis(10));
            for (int i = 0; i < WriteRate.HEAVY_WRITES_PER_SECOND; i++) {
                register();
            }
            assertThat(nodes.sent()).extracting(Sent::address).containsOnly(first);
            nodes.sent().clear();
            register();
            discover();
            scheduler.advance(Duration.ofSeconds(10));
            register();
            assertThat(nodes.sent()).extracting(Sent::address).containsExactly("leader:1", first, first);
        }

        @Test
        void theLeaderIsReachedByTheAddressThatWorkedBefore() {
            selector.observeHeader(third, TestResponses.follower("n3", "", "", 9));
            selector.observeHeader(first, TestResponses.follower("n1", "n3", "inside-the-cluster:1", 10));
            assertThat(selector.leader()).contains(third);
        }

        @Test
        void ignoresAnOldLeaderReportedByALaggingNode() {
            selector.observeHeader(first, TestResponses.follower("n1", "n3", "new:1", 10));
            selector.observeHeader(second, TestResponses.follower("n2", "n2", "old:1", 9));
            assertThat(selector.leader()).contains("new:1");
        }

        @Test
        void acceptsALeadersReportThatItSteppedDown() {
            selector.observeHeader(first, TestResponses.leader("n1", first, 10));
            selector.observeHeader(first, TestResponses.follower("n1", "n2", "new:1", 9));
            assertThat(selector.leader()).contains("new:1");
        }

        @Test
        void rarelyRetriesAnUnreachableLeaderWhileWritesSucceed() {
            allNodes(request -> reply(request, TestResponses.follower("n1", "n9", "nowhere:1", 10)));
            nodes.node("nowhere:1", request -> new Reply.NoResponse());
            for (int i = 0; i < 120; i++) {
                for (int other = 0; other < WriteRate.HEAVY_WRITES_PER_SECOND; other++) {
                    caller.writes.recordWrite(scheduler.nowNanos());
                }
                CompletableFuture<RegisterResponse> write = register();
                scheduler.advance(Duration.ofSeconds(3));
                assertThat(write).isCompleted();
            }
            assertThat(nodes.sent())
                    .filteredOn(sent -> sent.address().equals("nowhere:1"))
                    .hasSizeBetween(2, 12);
        }
    }

    @Nested
    class Timestamps {

        private final StatusResponse ready = StatusResponse.newBuilder()
                .setHeader(TestResponses.leader("n1", first, 10))
                .setReady(true)
                .build();

        @Test
        void theFirstWriteLearnsTheRegistryTimeFirst() {
            scheduler.advance(Duration.ofMinutes(5)); // the known registry time becomes stale
            allNodes(request -> response(request instanceof StatusRequest ? ready : granted));
            CompletableFuture<RegisterResponse> one = register();
            CompletableFuture<RegisterResponse> other = register();
            scheduler.advance(Duration.ofMillis(100));
            assertThat(List.of(one, other)).allMatch(CompletableFuture::isDone);
            assertThat(nodes.sent()).extracting(Sent::method).containsExactly("Status", "Register", "Register");
            RegisterRequest sent = (RegisterRequest) nodes.sent().get(1).request();
            assertThat(sent.getRequestId().getIssuedAtMillis()).isEqualTo(1_000_010);
        }

        @Test
        void skipsANodeThatIsNotReady() {
            scheduler.advance(Duration.ofMinutes(5));
            StatusResponse behind = ready.toBuilder().setReady(false).build();
            nodes.node(first, request -> response(behind));
            nodes.node(second, request -> response(request instanceof StatusRequest ? ready : granted));
            CompletableFuture<RegisterResponse> write = register();
            scheduler.advance(Duration.ofMillis(500));
            assertThat(write).isCompletedWithValue(granted);
            assertThat(nodes.sent()).extracting(Sent::address).startsWith(first, second);
        }

        @Test
        void sendsAWriteUnstampedIfNoNodeReportsTheTime() {
            scheduler.advance(Duration.ofMinutes(5));
            allNodes(request -> request instanceof StatusRequest ? new Reply.NoResponse() : response(granted));
            CompletableFuture<RegisterResponse> write = register();
            scheduler.advance(DEADLINE.dividedBy(2).plusMillis(10));
            assertThat(write).isCompletedWithValue(granted);
            Sent last = nodes.sent().get(nodes.sent().size() - 1);
            assertThat(((RegisterRequest) last.request()).getRequestId().getIssuedAtMillis())
                    .isZero();
        }
    }

    private CompletableFuture<RegisterResponse> register() {
        return calls.register(RegisterRequest.newBuilder());
    }

    private CompletableFuture<DiscoverResponse> discover() {
        return calls.discover(DiscoverRequest.getDefaultInstance());
    }

    private void allNodes(Function<Object, Reply> behavior) {
        selector.ring().forEach(address -> nodes.node(address, behavior));
    }

    private Reply reply(Object request, ResponseHeader header) {
        return response(
                request instanceof RegisterRequest
                        ? granted.toBuilder().setHeader(header).build()
                        : found.toBuilder().setHeader(header).build());
    }

    private static Function<Object, Reply> inSequence(Reply... replies) {
        Deque<Reply> left = new ArrayDeque<>(List.of(replies));
        return request -> left.size() > 1 ? left.removeFirst() : left.getFirst();
    }

    private RegistryException failureOf(CompletableFuture<?> call, Duration within) {
        scheduler.advance(within);
        assertThat(call).isCompletedExceptionally();
        return call.handle((answer, thrown) ->
                        (RegistryException) (thrown instanceof CompletionException ? thrown.getCause() : thrown))
                .join();
    }
}
