package io.serviceregistry.client.internal;

import static io.serviceregistry.client.testkit.FakeNodeTransport.response;
import static io.serviceregistry.client.testkit.TestWatchResponses.snapshot;
import static io.serviceregistry.client.testkit.TestWatchResponses.synced;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.CallExecutor;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.NodeTransport;
import io.serviceregistry.client.internal.call.RegistrationRpcs;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.call.RegistryTimeTracker;
import io.serviceregistry.client.internal.call.RequestIdAllocator;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RegistrationDependencies;
import io.serviceregistry.client.internal.lease.RenewalStreams;
import io.serviceregistry.client.internal.member.ClusterMemberLister;
import io.serviceregistry.client.internal.member.MemberDiscovery;
import io.serviceregistry.client.internal.view.LiveServiceView;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.client.internal.watch.WatchStreams;
import io.serviceregistry.client.testkit.FakeMemberSource;
import io.serviceregistry.client.testkit.FakeNodeTransport;
import io.serviceregistry.client.testkit.FakeRegistrationRpcs;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.NthCallFault;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Tests that the client's background loops survive exceptions. Each scenario is run once for every call that it makes to a transport,
 * clock, executor or random generator, and that call throws.
 */
class ExceptionRecoveryTest {

    private static final Duration SETTLE_TIME = Duration.ofSeconds(70);

    private final InstanceSpec spec = InstanceSpec.of("default/payments", "i-1", "http://10.0.0.7:8080")
            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(9)));

    private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.serviceregistry.client");

    /** Each of the hundreds of injected faults would log an error with a stack trace. */
    @BeforeAll
    static void disableLogging() {
        LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void restoreLogging() {
        LOG.setLevel(null);
    }

    @Test
    void registrationStaysRegisteredAndDeregisters() {
        eachStepThrowsOnce(fault -> {
            ManualScheduler scheduler = new ManualScheduler();
            FakeRegistrationRpcs registry = new FakeRegistrationRpcs(scheduler);
            FakeRenewalStreams streams = new FakeRenewalStreams(scheduler);
            RandomGenerator random = fault.wrap(RandomGenerator.class, new SplittableRandom(1));
            LeaseRenewer renewer = new LeaseRenewer(
                    scheduler, fault.wrap(RenewalStreams.class, streams), nodes(fault, "a", "b"), random);
            streams.deliverTo(renewer);
            Executor executor = fault.wrap(Executor.class, Runnable::run);
            AutoRenewedRegistration registration = new AutoRenewedRegistration(
                    spec,
                    RegistrationOptions.DEFAULT,
                    new RegistrationDependencies(
                            scheduler,
                            fault.wrap(RegistrationRpcs.class, registry),
                            renewer,
                            backoff(random),
                            fault.wrap(InstantSource.class, () -> Instant.EPOCH),
                            new ListenerNotifier(executor, executor)));
            fault.arm();
            registration.start();
            scheduler.advance(SETTLE_TIME);
            streams.behavior("a", FakeRenewalStreams.Behavior.HANGS);
            CompletableFuture<Void> acknowledged = registration.change(now -> now.withStatus(ReportedStatus.DRAINING));
            scheduler.advance(SETTLE_TIME);
            long forgotten = lease(registration, scheduler);
            streams.outcomes(lease -> lease <= forgotten ? RenewalStatus.UNKNOWN : RenewalStatus.RENEWED);
            scheduler.advance(SETTLE_TIME);

            assertThat(acknowledged).isCompleted();
            assertThat(lease(registration, scheduler)).isGreaterThan(forgotten);
            int sent = streams.sent().size();
            scheduler.advance(SETTLE_TIME);
            assertThat(streams.sent()).as("it is renewed").hasSizeGreaterThan(sent + 10);

            CompletableFuture<Void> ended = registration.close(Duration.ofSeconds(10));
            scheduler.advance(SETTLE_TIME);
            assertThat(ended).isCompleted();
            assertThat(registry.sent(DeregisterRequest.class)).isNotEmpty();
        });
    }

    @Test
    void viewKeepsUpdating() {
        eachStepThrowsOnce(fault -> {
            ManualScheduler scheduler = new ManualScheduler();
            FakeWatchStreams streams = new FakeWatchStreams();
            RandomGenerator random = fault.wrap(RandomGenerator.class, new SplittableRandom(1));
            Executor executor = fault.wrap(Executor.class, Runnable::run);
            InstantSource clock = fault.wrap(InstantSource.class, () -> Instant.EPOCH);
            LiveServiceView view = new LiveServiceView(
                    ViewQuery.of("default/payments"),
                    ClusterChoice.DEFAULT,
                    new LiveServiceView.Environment(
                            scheduler,
                            () -> new WatchDependencies(
                                    scheduler,
                                    fault.wrap(WatchStreams.class, streams),
                                    new NodeSelector(List.of("a", "b"), new Random(1)),
                                    backoff(random),
                                    clock,
                                    ended -> {},
                                    () -> 0,
                                    () -> {},
                                    ConnectionGate.OPEN),
                            new ListenerNotifier(executor, executor),
                            clock,
                            List.of("a:7400")));
            fault.arm();
            view.start();
            for (int revision = 7; revision < 12; revision++) {
                scheduler.advance(SETTLE_TIME); // long enough for the idle timeout to open a new stream
                streams.last().send(snapshot("i-" + revision));
                streams.last().send(synced(revision));
            }
            scheduler.advance(Duration.ofSeconds(10)); // time to recover from a fault in the last round
            streams.last().send(snapshot("i-12"));
            streams.last().send(synced(12));
            assertThat(view.watch().state()).isInstanceOf(WatchState.Following.class);
            assertThat(view.current().revision()).isEqualTo(12);
            assertThat(view.current().all())
                    .extracting(each -> each.key().instanceId())
                    .contains("i-12");
        });
    }

    @Test
    void memberPollingContinues() {
        eachStepThrowsOnce(fault -> {
            ManualScheduler scheduler = new ManualScheduler();
            FakeMemberSource members = new FakeMemberSource(scheduler);
            NodeSelector selector = new NodeSelector(List.of("a:1"), new Random(1));
            members.setMembers(10, "n1=a:1", "n4=d:1");
            members.setNodeAt("d:1", "n4");
            selector.setListener(new MemberDiscovery(
                    List.of("a:1"),
                    selector,
                    fault.wrap(ClusterMemberLister.class, members),
                    ConnectionGate.OPEN,
                    scheduler,
                    fault.wrap(RandomGenerator.class, new SplittableRandom(1))));
            fault.arm();
            selector.observeHeader("a:1", TestResponses.leader("n1", "a:1", 10));
            scheduler.advance(SETTLE_TIME);
            scheduler.advance(SETTLE_TIME);
            assertThat(selector.ring()).containsExactlyInAnyOrder("a:1", "d:1");
            int polls = members.pollTimesNanos().size();
            scheduler.advance(SETTLE_TIME);
            assertThat(members.pollTimesNanos()).hasSizeGreaterThan(polls);
        });
    }

    @Test
    void callIsRetriedOnAnotherNode() {
        eachStepThrowsOnce(fault -> {
            ManualScheduler scheduler = new ManualScheduler();
            FakeNodeTransport nodes = new FakeNodeTransport(scheduler);
            for (String node : List.of("a:1", "b:1", "c:1")) {
                nodes.node(
                        node,
                        request -> response(ListMembersResponse.newBuilder()
                                .setHeader(TestResponses.leader("n1", "a:1", 10))
                                .build()));
            }
            nodes.node("a:1", request -> new FakeNodeTransport.Reply.ConnectionRefused());
            CallExecutor caller = new CallExecutor(
                    fault.wrap(NodeTransport.class, nodes),
                    new NodeSelector(List.of("a:1", "b:1", "c:1"), new Random(1)),
                    scheduler,
                    fault.wrap(Executor.class, Runnable::run),
                    backoff(new SplittableRandom(1)),
                    new RegistryTimeTracker());
            RegistryRpcs calls =
                    new RegistryRpcs(caller, new RequestIdAllocator(), Duration.ofSeconds(20), Duration.ofSeconds(2));
            fault.arm();
            for (int call = 0; call < 3; call++) {
                CompletableFuture<ListMembersResponse> members = calls.call(
                        AdminServiceGrpc.getListMembersMethod(), ListMembersRequest.getDefaultInstance(), null);
                scheduler.advance(Duration.ofSeconds(20));
                assertThat(members).isCompleted();
            }
        });
    }

    private static void eachStepThrowsOnce(Consumer<NthCallFault> loop) {
        NthCallFault fault;
        int step = 0;
        do {
            fault = new NthCallFault(step++);
            loop.accept(fault);
        } while (fault.wasInjected());
        assertThat(step).as("number of injected faults").isGreaterThan(3);
    }

    /** Returns the lease id, after waiting for the registration to recover from a recent injected fault. */
    private static long lease(AutoRenewedRegistration registration, ManualScheduler scheduler) {
        long until = scheduler.nowNanos() + SETTLE_TIME.toNanos();
        while (scheduler.nowNanos() - until < 0) {
            if (registration.state().current() instanceof RegistrationState.Registered registered) {
                return registered.leaseId();
            }
            scheduler.advance(Duration.ofMillis(100));
        }
        throw new AssertionError("not registered, but " + registration.state().current());
    }

    private static Backoff backoff(RandomGenerator random) {
        return new Backoff(Duration.ofMillis(200), Duration.ofSeconds(5), random);
    }

    @SuppressWarnings("unchecked")
    private static Supplier<List<String>> nodes(NthCallFault fault, String... nodes) {
        return fault.wrap(Supplier.class, () -> List.of(nodes));
    }
}
