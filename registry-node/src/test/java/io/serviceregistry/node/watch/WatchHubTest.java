package io.serviceregistry.node.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LoggedRegistry;
import io.serviceregistry.node.watch.WatchContent.Bookmark;
import io.serviceregistry.node.watch.WatchContent.Changes;
import io.serviceregistry.node.watch.WatchContent.Resync.Reason;
import io.serviceregistry.node.watch.WatchContent.Snapshot;
import io.serviceregistry.node.watch.WatchContent.Synced;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the timeouts, limits and counters of the watch hub. {@link WatchSimulation} verifies the contents of its messages. */
class WatchHubTest {
    private static final WatchFilter PAYMENTS =
            new WatchFilter("default", new TreeSet<>(List.of("payments")), all -> true);

    /** Two instances of 4 KB fill a watch message, and the one small instance may precede them. */
    private static final int LARGE_IN_A_PART = 3;

    private final LoggedRegistry registry = LoggedRegistry.started();
    private WatchHub hub = new WatchHub(new WatchLimits(100, 1 << 20, 10), this::view, Runnable::run, Runnable::run);
    private final Outlet outlet = new Outlet();

    @BeforeEach
    void aServiceOfOne() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.NEWEST));
        registry.apply(Fixtures.register("payments/i-1"));
        hub.restored(view());
    }

    @Test
    void aQuietWatchIsToldEveryFiveSecondsHowFarItIs() {
        watch();
        assertThat(outlet.sent).hasExactlyElementsOfTypes(Snapshot.class, Synced.class);
        tick(4 * Subscriptions.TURNS);
        assertThat(outlet.sent.subList(2, outlet.sent.size()))
                .hasSize(4)
                .containsOnly(new Bookmark(view().image().revision()));
    }

    @Test
    void aSmallChangeNeedsNoHandOffButNeverOvertakesAQueuedTask() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        hub = new WatchHub(new WatchLimits(100, 1 << 20, 10), this::view, tasks::add, Runnable::run);
        hub.restored(view());
        watch();
        change(Fixtures.register("payments/i-2"));
        assertThat(tasks).hasSize(3);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        int sent = outlet.sent.size();

        change(Fixtures.register("payments/i-3"));

        assertThat(tasks).isEmpty();
        assertThat(outlet.sent).hasSize(sent + 1);
    }

    @Test
    void aReaderThatTakesNothingForAMinuteIsGivenUp() {
        outlet.ready = false;
        watch();
        tick(Subscription.STALLED_TICKS - 1);
        assertThat(outlet.end).isNull();
        tick(1);
        assertThat(outlet.end)
                .isInstanceOfSatisfying(
                        WatchTooSlowException.class,
                        tooSlow -> assertThat(tooSlow.resumeRevision())
                                .as("the snapshot was not finished")
                                .isZero());
        assertThat(hub.open()).isZero();
    }

    @Test
    void aReaderForWhomNothingWaitsIsNot() {
        watch();
        outlet.ready = false;
        tick(2 * Subscription.STALLED_TICKS);
        assertThat(outlet.end).isNull();
        outlet.ready = true;
        tick(Subscriptions.TURNS);
        assertThat(outlet.sent.get(outlet.sent.size() - 1)).isInstanceOf(Bookmark.class);
    }

    @Test
    void aWatchThatWasGivenUpHoldsOnToNoStateThoughItsCallLivesOn() {
        outlet.ready = false;
        CatalogView old = view();
        WeakReference<CatalogView> state = new WeakReference<>(old);
        Subscription ofTheCall =
                hub.watch(new WatchStart(old, Optional.empty(), newest -> Optional.empty()), PAYMENTS, outlet);
        old = null;

        tick(Subscription.STALLED_TICKS);

        await().untilAsserted(() -> {
            System.gc();
            assertThat(state.get()).isNull();
        });
        ofTheCall.cancel(); // keeps the subscription reachable until here, as its call would
    }

    @Test
    void howFarTheSlowestReaderIsBehindIsKnownByTheNextTick() {
        watch();
        outlet.ready = false;
        change("payments/i-2");
        change("orders/i-1"); // does not match the watch, but still counts toward its lag
        tick(1);
        assertThat(hub.worstLag()).isEqualTo(2);
        outlet.ready = true;
        tick(Subscriptions.TURNS);
        assertThat(hub.worstLag()).isZero();
    }

    @Test
    void whatWatchesComeToIsCounted() {
        watch();
        assertThat(hub.counts().sent()).as("snapshot and end of it").isEqualTo(2);
        registry.apply(Fixtures.register("payments/i-2"));
        hub.restored(view());
        assertThat(hub.counts().resyncs(Reason.STATE_REPLACED)).isEqualTo(1);
        assertThat(hub.counts().sent()).isEqualTo(5);
        outlet.ready = false;
        change("payments/i-3");
        tick(Subscription.STALLED_TICKS);
        assertThat(hub.counts().cut()).isEqualTo(1);
    }

    @Test
    void aSnapshotComesInSmallParts() {
        registerLarge(30);
        watch();

        assertThat(sent(Snapshot.class))
                .allSatisfy(part -> assertThat(part.instances()).hasSizeLessThanOrEqualTo(LARGE_IN_A_PART))
                .flatMap(Snapshot::instances)
                .hasSize(31);
    }

    @Test
    void whatOneCommandChangedComesInSmallPartsThatBelongTogether() {
        registerLarge(30);
        watch();
        long before = view().image().revision();

        change(Fixtures.override(OverrideScope.of(Fixtures.service("payments")), Status.DRAINING));

        List<Changes> parts = sent(Changes.class);
        assertThat(parts)
                .allSatisfy(part -> {
                    assertThat(part.events()).hasSizeLessThanOrEqualTo(LARGE_IN_A_PART);
                    assertThat(part.fromRevision()).isEqualTo(before);
                    assertThat(part.toRevision()).isEqualTo(before + 1);
                })
                .flatMap(Changes::events)
                .hasSize(31);
        assertThat(parts).filteredOn(part -> !part.continues()).containsExactly(parts.get(parts.size() - 1));
    }

    @Test
    void theEventsOfALargeRevisionAreNotMadeForAReaderWhoStopsWithinIt() {
        StepLimits twoAtOnce = new StepLimits(1_000, 2, 1 << 20);
        hub = new WatchHub(new WatchLimits(100, 1 << 20, 10, twoAtOnce), this::view, Runnable::run, Runnable::run);
        hub.restored(view());
        int instances = 30;
        for (int i = 0; i < instances; i++) {
            change("payments/many-" + i);
        }
        AtomicInteger looks = new AtomicInteger();
        WatchFilter counting = new WatchFilter("default", PAYMENTS.services(), all -> looks.incrementAndGet() > 0);
        var unused = hub.watch(new WatchStart(view(), Optional.empty(), newest -> Optional.empty()), counting, outlet);
        outlet.takes = outlet.sent.size() + 1;
        looks.set(0);

        change(Fixtures.override(OverrideScope.of(Fixtures.service("payments")), Status.DRAINING));

        assertThat(sent(Changes.class)).hasSize(1);
        assertThat(looks).as("instances looked at, before and after").hasValueLessThan(10);
        outlet.takes = Integer.MAX_VALUE;
        tick(Subscriptions.TURNS);
        assertThat(sent(Changes.class)).flatMap(Changes::events).hasSize(instances + 1);
    }

    /** The hub runs on the test thread, so an exception that would kill a thread of a node fails this test. */
    @Test
    void anOutletThatFailsAtAnyStepEndsItsOwnWatchAlone() {
        for (int step = 1; step <= FailingOutlet.STEPS; step++) {
            FailingOutlet failing = new FailingOutlet(step);
            var unused =
                    hub.watch(new WatchStart(view(), Optional.empty(), newest -> Optional.empty()), PAYMENTS, failing);
            watch();
            change("payments/i-" + (step + 1));
            hub.endAll(new IllegalStateException("the node stops"));
            assertThat(failing.calls).as("calls of the outlet").isGreaterThanOrEqualTo(step);
            assertThat(hub.open())
                    .as("watches after a failure of step %s", step)
                    .isZero();
            assertThat(outlet.sent)
                    .as("what the other reader is told")
                    .hasExactlyElementsOfTypes(Snapshot.class, Synced.class, Changes.class);
            assertThat(outlet.end).isNotNull();
            outlet.sent.clear();
            hub.goOn();
        }
    }

    private void registerLarge(int instances) {
        for (int i = 0; i < instances; i++) {
            change(Fixtures.register(Fixtures.spec("payments/large-" + i).toBuilder()
                    .metadata(Fixtures.metadata("note", "x".repeat(4_000)))
                    .build()));
        }
    }

    private <T> List<T> sent(Class<T> kind) {
        return outlet.sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private void change(String key) {
        change(Fixtures.register(key));
    }

    private void change(Command command) {
        List<LoggedCommand> commands = List.of(LoggedCommand.internal(command));
        hub.changed(List.of(Objects.requireNonNull(registry.apply(registry.nextHeader(registry.timeMillis()), commands)
                .get(0)
                .changes())));
    }

    private void watch() {
        var unused = hub.watch(new WatchStart(view(), Optional.empty(), newest -> Optional.empty()), PAYMENTS, outlet);
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            hub.tick();
        }
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }

    @Test
    void atTheLimitCallersDisplaceTheOneWithTheMostWatchesUntilSharesAreEqual() {
        List<Outlet> greedy = Stream.generate(() -> watchAs("greedy")).limit(10).toList();
        assertThatExceptionOfType(TooManyWatchesException.class).isThrownBy(() -> watchAs("greedy"));

        List<Outlet> late = Stream.generate(() -> watchAs("late")).limit(5).toList();

        assertThatExceptionOfType(TooManyWatchesException.class).isThrownBy(() -> watchAs("late"));
        assertThatExceptionOfType(TooManyWatchesException.class).isThrownBy(() -> watchAs("greedy"));
        assertThat(greedy)
                .filteredOn(each -> each.end instanceof TooManyWatchesException)
                .hasSize(5);
        assertThat(late).allSatisfy(each -> assertThat(each.end).isNull());
        assertThat(hub.open()).isEqualTo(10);
    }

    private Outlet watchAs(String caller) {
        WatchPermit permit = new WatchPermit() {
            @Override
            public Optional<RuntimeException> findEnd(CatalogView newest) {
                return Optional.empty();
            }

            @Override
            public String caller() {
                return caller;
            }
        };
        Outlet reader = new Outlet();
        var unused = hub.watch(new WatchStart(view(), Optional.empty(), permit), PAYMENTS, reader);
        return reader;
    }

    /** A sink that records messages, and is ready until it is paused or has received a set number of them. */
    private static final class Outlet implements WatchOutlet {
        private final List<WatchContent> sent = new ArrayList<>();
        private boolean ready = true;
        private int takes = Integer.MAX_VALUE;
        private @Nullable RuntimeException end;

        @Override
        public boolean isReady() {
            return ready && sent.size() < takes;
        }

        @Override
        public void send(WatchContent content) {
            sent.add(content);
        }

        @Override
        public void end(RuntimeException cause) {
            end = cause;
        }
    }

    /** A sink that throws from a given call onward, like that of a protocol server with an unexpected transport error. */
    private static final class FailingOutlet implements WatchOutlet {
        /** Number of sink calls for a watch with a snapshot and one change: the readiness checks, three messages and the close. */
        static final int STEPS = 10;

        private final int failsAt;
        private int calls;

        FailingOutlet(int failsAt) {
            this.failsAt = failsAt;
        }

        private void call() {
            calls++;
            if (calls >= failsAt) {
                throw new IllegalStateException("call " + calls);
            }
        }

        @Override
        public boolean isReady() {
            call();
            return true;
        }

        @Override
        public void send(WatchContent content) {
            call();
        }

        @Override
        public void end(RuntimeException cause) {
            call();
        }
    }
}
