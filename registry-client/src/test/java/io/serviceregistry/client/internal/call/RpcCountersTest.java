package io.serviceregistry.client.internal.call;

import static io.serviceregistry.client.testkit.FakeNodeTransport.response;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.CallObserver;
import io.serviceregistry.client.ClientStats.Calls;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeNodeTransport;
import io.serviceregistry.client.testkit.FakeNodeTransport.Reply;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the call counters with two fake nodes in virtual time, a 10 s deadline and a 2 s attempt timeout. */
@SuppressWarnings("FutureReturnValueIgnored") // only the effect of the calls on the counts matters
class RpcCountersTest {

    private static final Calls NONE = new Calls(0, 0, 0, 0, 0);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeNodeTransport nodes = new FakeNodeTransport(scheduler);
    private final NodeSelector selector = new NodeSelector(List.of("a:1", "b:1"), new Random(ClientTestSeeds.seed()));
    private final RegistryTimeTracker registryTime = new RegistryTimeTracker();
    private final Backoff backoff =
            new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1), new SplittableRandom(ClientTestSeeds.seed()));
    private final CallExecutor caller =
            new CallExecutor(nodes, selector, scheduler, Runnable::run, backoff, registryTime);
    private final RegistryRpcs calls =
            new RegistryRpcs(caller, new RequestIdAllocator(), Duration.ofSeconds(10), Duration.ofSeconds(2));

    private final String first = selector.ring().get(0);
    private final String second = selector.ring().get(1);
    private final DiscoverResponse found = DiscoverResponse.newBuilder()
            .setHeader(TestResponses.leader("n1", first, 10))
            .build();
    private final List<Observed> observed = new ArrayList<>();

    private record Observed(String method, @Nullable Outcome failure, Duration took) {}

    @BeforeEach
    void registryTimeIsKnown() {
        registryTime.observe(
                ResponseHeader.newBuilder().setRegistryTimeMillis(1_000).build(), true, scheduler.nowNanos());
    }

    @Test
    void everyMethodHasZeroCountersBeforeItsFirstCall() {
        assertThat(caller.counts().snapshot())
                .containsOnlyKeys(
                        "AddMember",
                        "BootstrapCluster",
                        "ClearOverride",
                        "ClearWeightOverride",
                        "DeleteNamespace",
                        "Deregister",
                        "Discover",
                        "FinalizeUpgrade",
                        "GetInstance",
                        "ListChanges",
                        "ListClusterEvents",
                        "ListMembers",
                        "ListNamespaces",
                        "ListOverrides",
                        "ListServices",
                        "ListWeightOverrides",
                        "Register",
                        "ReleaseHold",
                        "RemoveMember",
                        "Renew",
                        "ReplaceMember",
                        "ReportCheck",
                        "SetOverride",
                        "SetWeightOverride",
                        "Status",
                        "TransferLeadership",
                        "Update")
                .allSatisfy((method, counts) -> assertThat(counts).isEqualTo(NONE));
    }

    @Test
    void countsACallOnceRegardlessOfItsAttempts() {
        nodes.node(first, request -> new Reply.NoResponse());
        nodes.node(second, request -> response(found));
        discover();
        assertThat(countsOf("Discover")).as("in flight").isEqualTo(new Calls(0, 0, 0, 1, 0));
        scheduler.advance(Duration.ofSeconds(3));
        assertThat(countsOf("Discover")).isEqualTo(new Calls(1, 0, 0, 2, 1));
        assertThat(countsOf("Register")).isEqualTo(NONE);
    }

    @Test
    void countsFailedCallsByOutcome() {
        nodes.node(
                first, request -> response(TestResponses.notApplied(Status.Code.RESOURCE_EXHAUSTED, "REGISTRY_FULL")));
        register();
        scheduler.advance(Duration.ofSeconds(20));
        assertThat(countsOf("Register")).isEqualTo(new Calls(0, 1, 0, 1, 0));

        nodes.node(first, request -> new Reply.NoResponse());
        nodes.node(second, request -> new Reply.NoResponse());
        register();
        scheduler.advance(Duration.ofSeconds(20));
        assertThat(countsOf("Register").indeterminate()).isEqualTo(1);
        assertThat(countsOf("Register").notApplied()).isEqualTo(1);
    }

    @Test
    void countsCallsFailedByClosingTheClient() {
        nodes.node(first, request -> new Reply.NoResponse());
        discover();
        caller.close();
        assertThat(countsOf("Discover")).isEqualTo(new Calls(0, 1, 0, 1, 0));
        discover();
        assertThat(countsOf("Discover")).as("rejected immediately").isEqualTo(new Calls(0, 2, 0, 1, 0));
    }

    @Test
    void updatesCountersBeforeCompletingTheCall() {
        nodes.node(first, request -> response(found));
        AtomicReference<Calls> seen = new AtomicReference<>();
        discover().thenRun(() -> seen.set(countsOf("Discover")));
        scheduler.advance(Duration.ofMillis(1));
        assertThat(seen).hasValue(new Calls(1, 0, 0, 1, 0));
    }

    @Test
    void observerReceivesOutcomeAndDuration() {
        CallObserver observer = (method, failure, took) ->
                observed.add(new Observed(method, failure == null ? null : failure.outcome(), took));
        caller.addObserver(observer);
        nodes.node(first, request -> response(found));
        discover();
        scheduler.advance(Duration.ofSeconds(1));
        nodes.node(
                first,
                request -> new Reply.After(
                        Duration.ofMillis(70),
                        TestResponses.notApplied(Status.Code.RESOURCE_EXHAUSTED, "REGISTRY_FULL")));
        register();
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(observed)
                .containsExactly(
                        new Observed("Discover", null, Duration.ofMillis(1)),
                        new Observed("Register", Outcome.NOT_APPLIED, Duration.ofMillis(70)));

        caller.removeObserver(observer);
        discover();
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(observed).hasSize(2);
    }

    @Test
    void failingObserverAffectsNeitherCallsNorOtherObservers() {
        caller.addObserver((method, failure, took) -> {
            throw new IllegalStateException("a defect of the application's");
        });
        List<RegistryException> failures = new ArrayList<>();
        List<String> methods = new ArrayList<>();
        caller.addObserver((method, failure, took) -> {
            methods.add(method);
            if (failure != null) {
                failures.add(failure);
            }
        });
        nodes.node(first, request -> response(found));
        CompletableFuture<DiscoverResponse> call = discover();
        scheduler.advance(Duration.ofMillis(1));
        assertThat(call).isCompletedWithValue(found);
        assertThat(methods).containsExactly("Discover");
        assertThat(failures).isEmpty();
    }

    private Calls countsOf(String method) {
        return caller.counts().snapshot().getOrDefault(method, NONE);
    }

    private CompletableFuture<DiscoverResponse> discover() {
        return calls.discover(DiscoverRequest.getDefaultInstance());
    }

    private void register() {
        calls.register(RegisterRequest.newBuilder());
    }
}
