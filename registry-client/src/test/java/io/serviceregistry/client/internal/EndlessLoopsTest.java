package io.serviceregistry.client.internal;

import static io.serviceregistry.client.testkit.SimTransport.answer;
import static io.serviceregistry.client.testkit.WatchWire.snapshot;
import static io.serviceregistry.client.testkit.WatchWire.synced;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.Caller;
import io.serviceregistry.client.internal.call.News;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.NodeTransport;
import io.serviceregistry.client.internal.call.RegistrationCalls;
import io.serviceregistry.client.internal.call.RegistryCalls;
import io.serviceregistry.client.internal.call.RegistryTime;
import io.serviceregistry.client.internal.call.RequestIds;
import io.serviceregistry.client.internal.lease.KeptRegistration;
import io.serviceregistry.client.internal.lease.LeaseKeeper;
import io.serviceregistry.client.internal.lease.RenewalStreams;
import io.serviceregistry.client.internal.member.MemberDiscovery;
import io.serviceregistry.client.internal.member.MemberSource;
import io.serviceregistry.client.internal.view.KeptView;
import io.serviceregistry.client.internal.watch.KeptWatch;
import io.serviceregistry.client.internal.watch.WatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.Mishap;
import io.serviceregistry.client.testkit.SimCalls;
import io.serviceregistry.client.testkit.SimMembers;
import io.serviceregistry.client.testkit.SimStreams;
import io.serviceregistry.client.testkit.SimTransport;
import io.serviceregistry.client.testkit.SimWatchStreams;
import io.serviceregistry.client.testkit.Wire;
import io.serviceregistry.proto.v1.DeregisterRequest;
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
class EndlessLoopsTest {

    private static final Duration A_WHILE = Duration.ofSeconds(70);

    private final InstanceSpec spec = InstanceSpec.of("payments", "i-1", "http://10.0.0.7:8080")
            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(9)));

    private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.serviceregistry.client");

    /** Each of the hundreds of injected faults would log an error with a stack trace. */
    @BeforeAll
    static void sayNothing() {
        LOG.setLevel(Level.OFF);
    }

    @AfterAll
    static void sayAllAgain() {
        LOG.setLevel(null);
    }

    @Test
    void aRegistrationStaysRegisteredAndLeaves() {
        eachStepThrowsOnce(mishap -> {
            ManualScheduler scheduler = new ManualScheduler();
            SimCalls registry = new SimCalls(scheduler);
            SimStreams streams = new SimStreams(scheduler);
            RandomGenerator random = mishap.before(RandomGenerator.class, new SplittableRandom(1));
            LeaseKeeper keeper = new LeaseKeeper(
                    scheduler, mishap.before(RenewalStreams.class, streams), nodes(mishap, "a", "b"), random);
            streams.deliverTo(keeper);
            Executor executor = mishap.before(Executor.class, Runnable::run);
            KeptRegistration registration = new KeptRegistration(
                    spec,
                    RegistrationOptions.DEFAULT,
                    new KeptRegistration.Environment(
                            scheduler,
                            mishap.before(RegistrationCalls.class, registry),
                            keeper,
                            backoff(random),
                            mishap.before(InstantSource.class, () -> Instant.EPOCH),
                            new News(executor, executor)));
            mishap.begin();
            registration.start();
            scheduler.advance(A_WHILE);
            streams.mood("a", SimStreams.Mood.SILENT);
            CompletableFuture<Void> told = registration.change(now -> now.withStatus(ReportedStatus.DRAINING));
            scheduler.advance(A_WHILE);
            long forgotten = lease(registration, scheduler);
            streams.outcomes(lease -> lease <= forgotten ? RenewalStatus.UNKNOWN : RenewalStatus.RENEWED);
            scheduler.advance(A_WHILE);

            assertThat(told).isCompleted();
            assertThat(lease(registration, scheduler)).isGreaterThan(forgotten);
            int sent = streams.sent().size();
            scheduler.advance(A_WHILE);
            assertThat(streams.sent()).as("it is renewed").hasSizeGreaterThan(sent + 10);

            CompletableFuture<Void> ended = registration.close(Duration.ofSeconds(10));
            scheduler.advance(A_WHILE);
            assertThat(ended).isCompleted();
            assertThat(registry.sent(DeregisterRequest.class)).isNotEmpty();
        });
    }

    @Test
    void aViewFollows() {
        eachStepThrowsOnce(mishap -> {
            ManualScheduler scheduler = new ManualScheduler();
            SimWatchStreams streams = new SimWatchStreams();
            RandomGenerator random = mishap.before(RandomGenerator.class, new SplittableRandom(1));
            Executor executor = mishap.before(Executor.class, Runnable::run);
            InstantSource clock = mishap.before(InstantSource.class, () -> Instant.EPOCH);
            KeptView view = new KeptView(
                    ViewQuery.of("payments"),
                    new KeptView.Environment(
                            scheduler,
                            new KeptWatch.Environment(
                                    scheduler,
                                    mishap.before(WatchStreams.class, streams),
                                    new NodeSelector(List.of("a", "b"), new Random(1)),
                                    backoff(random),
                                    clock,
                                    ended -> {}),
                            new News(executor, executor),
                            clock));
            mishap.begin();
            view.start();
            for (int revision = 7; revision < 12; revision++) {
                scheduler.advance(A_WHILE); // long enough for the idle timeout to open a new stream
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
    void theMembersAreLookedFor() {
        eachStepThrowsOnce(mishap -> {
            ManualScheduler scheduler = new ManualScheduler();
            SimMembers members = new SimMembers(scheduler);
            NodeSelector selector = new NodeSelector(List.of("a:1"), new Random(1));
            members.are(10, "n1=a:1", "n4=d:1");
            members.meets("d:1", "n4");
            selector.tell(new MemberDiscovery(
                    List.of("a:1"),
                    selector,
                    mishap.before(MemberSource.class, members),
                    scheduler,
                    mishap.before(RandomGenerator.class, new SplittableRandom(1))));
            mishap.begin();
            selector.learn("a:1", Wire.leader("n1", "a:1", 10));
            scheduler.advance(A_WHILE);
            scheduler.advance(A_WHILE);
            assertThat(selector.ring()).containsExactlyInAnyOrder("a:1", "d:1");
            int looked = members.lookedNanos().size();
            scheduler.advance(A_WHILE);
            assertThat(members.lookedNanos()).hasSizeGreaterThan(looked);
        });
    }

    @Test
    void aCallIsAnsweredByAnotherNode() {
        eachStepThrowsOnce(mishap -> {
            ManualScheduler scheduler = new ManualScheduler();
            SimTransport nodes = new SimTransport(scheduler);
            for (String node : List.of("a:1", "b:1", "c:1")) {
                nodes.node(
                        node,
                        request -> answer(ListMembersResponse.newBuilder()
                                .setHeader(Wire.leader("n1", "a:1", 10))
                                .build()));
            }
            nodes.node("a:1", request -> new SimTransport.Reply.Refusal());
            Caller caller = new Caller(
                    mishap.before(NodeTransport.class, nodes),
                    new NodeSelector(List.of("a:1", "b:1", "c:1"), new Random(1)),
                    scheduler,
                    mishap.before(Executor.class, Runnable::run),
                    backoff(new SplittableRandom(1)),
                    new RegistryTime());
            RegistryCalls calls =
                    new RegistryCalls(caller, new RequestIds("client"), Duration.ofSeconds(20), Duration.ofSeconds(2));
            mishap.begin();
            for (int call = 0; call < 3; call++) {
                CompletableFuture<ListMembersResponse> members = calls.listMembers();
                scheduler.advance(Duration.ofSeconds(20));
                assertThat(members).isCompleted();
            }
        });
    }

    private static void eachStepThrowsOnce(Consumer<Mishap> loop) {
        Mishap mishap;
        int step = 0;
        do {
            mishap = new Mishap(step++);
            loop.accept(mishap);
        } while (mishap.happened());
        assertThat(step).as("number of injected faults").isGreaterThan(3);
    }

    /** Returns the lease id, after waiting for the registration to recover from a recent injected fault. */
    private static long lease(KeptRegistration registration, ManualScheduler scheduler) {
        long until = scheduler.nowNanos() + A_WHILE.toNanos();
        while (scheduler.nowNanos() - until < 0) {
            if (registration.state().current() instanceof RegistrationState.Registered registered) {
                return registered.leaseId();
            }
            scheduler.advance(Duration.ofMillis(100));
        }
        throw new AssertionError("not registered, but " + registration.state().current());
    }

    private static Backoff backoff(RandomGenerator random) {
        return new Backoff(new Backoff.Bounds(Duration.ofMillis(200), Duration.ofSeconds(5)), random);
    }

    @SuppressWarnings("unchecked")
    private static Supplier<List<String>> nodes(Mishap mishap, String... nodes) {
        return mishap.before(Supplier.class, () -> List.of(nodes));
    }
}
