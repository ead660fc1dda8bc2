package io.serviceregistry.node.watch;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.watch.WatchMessage.Bookmark;
import io.serviceregistry.node.watch.WatchMessage.Changes;
import io.serviceregistry.node.watch.WatchMessage.Resync.Reason;
import io.serviceregistry.node.watch.WatchMessage.Snapshot;
import io.serviceregistry.node.watch.WatchMessage.Synced;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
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
    private static final int MAX_INSTANCES_PER_MESSAGE = 3;

    private final StateMachineDriver registry = StateMachineDriver.started();
    private WatchHub hub = new WatchHub(new WatchLimits(100, 1 << 20, 10), this::view, Runnable::run, Runnable::run);
    private final RecordingSink sink = new RecordingSink();

    @BeforeEach
    void registerOneInstance() {
        registry.apply(Fixtures.register("payments/i-1"));
        hub.onReset(view());
    }

    @Test
    void sendsAnIdleWatchABookmarkEveryFiveSeconds() {
        watch();
        assertThat(sink.sent).hasExactlyElementsOfTypes(Snapshot.class, Synced.class);
        tick(4 * BookmarkSender.INTERVAL_TICKS);
        assertThat(sink.sent.subList(2, sink.sent.size()))
                .hasSize(4)
                .containsOnly(
                        new Bookmark(view().image().revision(), view().image().revision()));
    }

    @Test
    void changesThatARemoteHasCoalescedAreMarkedAndKeptApartFromOthers() {
        watch();
        long from = view().image().revision();
        sink.ready = false;
        change("payments/i-2");
        coalescedChange("payments/i-3");
        sink.ready = true;
        change("payments/i-4");

        assertThat(sent(Changes.class))
                .extracting(Changes::fromRevision, Changes::toRevision, Changes::coalesced)
                .containsExactly(
                        tuple(from, from + 1, false),
                        tuple(from + 1, from + 2, true),
                        tuple(from + 2, from + 3, false));
    }

    @Test
    void aCompleteListOfChangesStartsAfterTheRevisionsThatARemoteHasCoalesced() {
        watch();
        coalescedChange("orders/i-1");
        long coalescedThrough = view().image().revision();
        change("payments/i-2");

        assertThat(sent(Changes.class))
                .extracting(Changes::fromRevision, Changes::coalesced)
                .containsExactly(tuple(coalescedThrough, false));
    }

    @Test
    void theIdleWatchesOfAGroupShareOneBookmark() {
        long from = view().image().revision();
        RecordingSink first = watchInGroup(7, 1);
        RecordingSink second = watchInGroup(7, 2);
        RecordingSink ofOtherGroup = watchInGroup(12, 3);
        change("orders/i-1");
        tick(BookmarkSender.INTERVAL_TICKS);
        assertThat(first.sent)
                .containsExactly(new Bookmark(from, from + 1, List.of(new Bookmark.Shared(2, 2, from, from + 1))));
        assertThat(second.sent).isEmpty();
        assertThat(ofOtherGroup.sent).containsExactly(new Bookmark(from, from + 1));
    }

    @Test
    void aWatchWithUnsentChangesNeitherSharesNorDelaysBookmarks() {
        RecordingSink slowFirst = watchInGroup(7, 1);
        RecordingSink idle = watchInGroup(7, 2);
        RecordingSink slowLast = watchInGroup(7, 3);
        slowFirst.ready = false;
        slowLast.ready = false;
        change("payments/i-2");
        slowLast.ready = true;
        tick(BookmarkSender.INTERVAL_TICKS);
        long revision = view().image().revision();
        assertThat(idle.sent).endsWith(new Bookmark(revision, revision));
        assertThat(slowLast.sent).hasExactlyElementsOfTypes(WatchMessage.Changes.class, Bookmark.class);
    }

    @Test
    void aLargeGroupGetsSeveralBookmarkMessages() {
        hub = new WatchHub(new WatchLimits(100, 1 << 20, 1_000), this::view, Runnable::run, Runnable::run);
        hub.onReset(view());
        List<RecordingSink> group = new ArrayList<>();
        for (int id = 0; id < BookmarkSender.MAX_SHARED + 2; id++) {
            group.add(watchInGroup(7, id));
        }
        tick(BookmarkSender.INTERVAL_TICKS);
        assertThat(group).filteredOn(member -> !member.sent.isEmpty()).hasSize(2);
    }

    @Test
    void renewalsCarryTheBookmarksOfAGroupUntilTheyStop() {
        RecordingSink member = watchInGroup(7, 1);
        for (int renewal = 0; renewal < 3; renewal++) {
            long from = view().image().revision();
            change("orders/i-" + renewal);
            assertThat(hub.takeBookmarks("", 7)).containsExactly(new Bookmark.Shared(1, 2, from, from + 1));
            assertThat(hub.takeBookmarks("", 7)).as("not due again").isEmpty();
            tick(BookmarkSender.INTERVAL_TICKS);
        }
        assertThat(member.sent).isEmpty();
        tick(1);
        assertThat(member.sent).hasExactlyElementsOfTypes(Bookmark.class);
    }

    @Test
    void aRenewalCarriesNoBookmarkOfAnotherCallerOrPastAnUnsentChange() {
        RecordingSink member = watchInGroup(7, 1);
        assertThat(hub.takeBookmarks("another", 7)).isEmpty();
        member.ready = false;
        change("payments/i-2");
        member.ready = true;
        assertThat(hub.takeBookmarks("", 7)).isEmpty();
        assertThat(member.sent).hasExactlyElementsOfTypes(Changes.class, Bookmark.class);
    }

    @Test
    void acceptsWatchesAfterTheirCountHasOverflowed() throws ReflectiveOperationException {
        Field index = WatchHub.class.getDeclaredField("bookmarks");
        Field added = BookmarkSender.class.getDeclaredField("added");
        index.setAccessible(true);
        added.setAccessible(true);
        added.setInt(index.get(hub), Integer.MAX_VALUE);

        watch();
        watch();

        assertThat(sink.sent).hasExactlyElementsOfTypes(Snapshot.class, Synced.class, Snapshot.class, Synced.class);
    }

    @Test
    void aSmallChangeNeedsNoHandOffButNeverOvertakesAQueuedTask() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        hub = new WatchHub(new WatchLimits(100, 1 << 20, 10), this::view, tasks::add, Runnable::run);
        hub.onReset(view());
        watch();
        change(Fixtures.register("payments/i-2"));
        assertThat(tasks).hasSize(3);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        int sent = sink.sent.size();

        change(Fixtures.register("payments/i-3"));

        assertThat(tasks).isEmpty();
        assertThat(sink.sent).hasSize(sent + 1);
    }

    @Test
    void closesAWatchThatIsNotReadForAMinute() {
        sink.ready = false;
        watch();
        tick(WatchSubscription.STALLED_TICKS - 1);
        assertThat(sink.end).isNull();
        tick(1);
        assertThat(sink.end)
                .isInstanceOfSatisfying(
                        WatchTooSlowException.class,
                        tooSlow -> assertThat(tooSlow.resumeRevision())
                                .as("the snapshot was not finished")
                                .isZero());
        assertThat(hub.open()).isZero();
    }

    @Test
    void doesNotCloseAnUnreadWatchWithNothingPending() {
        watch();
        sink.ready = false;
        tick(2 * WatchSubscription.STALLED_TICKS);
        assertThat(sink.end).isNull();
        sink.ready = true;
        tick(BookmarkSender.INTERVAL_TICKS);
        assertThat(sink.sent.get(sink.sent.size() - 1)).isInstanceOf(Bookmark.class);
    }

    @Test
    void aClosedWatchRetainsNoStateWhileItsCallStaysOpen() {
        sink.ready = false;
        CatalogView old = view();
        WeakReference<CatalogView> state = new WeakReference<>(old);
        WatchSubscription subscription =
                hub.watch(new WatchStartPoint(old, Optional.empty(), newest -> Optional.empty()), PAYMENTS, sink);
        old = null;

        tick(WatchSubscription.STALLED_TICKS);

        await().untilAsserted(() -> {
            System.gc();
            assertThat(state.get()).isNull();
        });
        subscription.cancel(); // keeps the subscription reachable until here, as its call would
    }

    @Test
    void reportsTheMaximumLagByTheNextTick() {
        watch();
        sink.ready = false;
        change("payments/i-2");
        change("orders/i-1"); // does not match the watch, but still counts toward its lag
        tick(1);
        assertThat(hub.maxLag()).isEqualTo(2);
        sink.ready = true;
        tick(BookmarkSender.INTERVAL_TICKS);
        assertThat(hub.maxLag()).isZero();
    }

    @Test
    void countsMessagesResyncsAndSlowWatchers() {
        watch();
        assertThat(hub.counts().sent()).as("snapshot and end of it").isEqualTo(2);
        registry.apply(Fixtures.register("payments/i-2"));
        hub.onReset(view());
        assertThat(hub.counts().resyncs(Reason.STATE_REPLACED)).isEqualTo(1);
        assertThat(hub.counts().sent()).isEqualTo(5);
        sink.ready = false;
        change("payments/i-3");
        tick(WatchSubscription.STALLED_TICKS);
        assertThat(hub.counts().dropped()).isEqualTo(1);
    }

    @Test
    void splitsASnapshotIntoSmallMessages() {
        registerLarge(30);
        watch();

        assertThat(sent(Snapshot.class))
                .allSatisfy(part -> assertThat(part.instances()).hasSizeLessThanOrEqualTo(MAX_INSTANCES_PER_MESSAGE))
                .flatMap(Snapshot::instances)
                .hasSize(31);
    }

    @Test
    void splitsALargeRevisionIntoContinuedMessages() {
        registerLarge(30);
        watch();
        long before = view().image().revision();

        change(Fixtures.override(OverrideScope.of(Fixtures.service("payments")), DeclaredInstanceStatus.DRAINING));

        List<Changes> parts = sent(Changes.class);
        assertThat(parts)
                .allSatisfy(part -> {
                    assertThat(part.events()).hasSizeLessThanOrEqualTo(MAX_INSTANCES_PER_MESSAGE);
                    assertThat(part.fromRevision()).isEqualTo(before);
                    assertThat(part.toRevision()).isEqualTo(before + 1);
                })
                .flatMap(Changes::events)
                .hasSize(31);
        assertThat(parts).filteredOn(part -> !part.continues()).containsExactly(parts.get(parts.size() - 1));
    }

    @Test
    void createsTheEventsOfALargeRevisionLazily() {
        WatchBatchLimits twoAtOnce = new WatchBatchLimits(1_000, 2, 1 << 20);
        hub = new WatchHub(new WatchLimits(100, 1 << 20, 10, twoAtOnce), this::view, Runnable::run, Runnable::run);
        hub.onReset(view());
        int instances = 30;
        for (int i = 0; i < instances; i++) {
            change("payments/many-" + i);
        }
        AtomicInteger evaluations = new AtomicInteger();
        WatchFilter counting =
                new WatchFilter("default", PAYMENTS.services(), all -> evaluations.incrementAndGet() > 0);
        var unused =
                hub.watch(new WatchStartPoint(view(), Optional.empty(), newest -> Optional.empty()), counting, sink);
        sink.capacity = sink.sent.size() + 1;
        evaluations.set(0);

        change(Fixtures.override(OverrideScope.of(Fixtures.service("payments")), DeclaredInstanceStatus.DRAINING));

        assertThat(sent(Changes.class)).hasSize(1);
        assertThat(evaluations).as("instances looked at, before and after").hasValueLessThan(10);
        sink.capacity = Integer.MAX_VALUE;
        tick(BookmarkSender.INTERVAL_TICKS);
        assertThat(sent(Changes.class)).flatMap(Changes::events).hasSize(instances + 1);
    }

    /** The hub runs on the test thread, so an exception that would kill a thread of a node fails this test. */
    @Test
    void aFailingSinkClosesOnlyItsOwnWatch() {
        for (int step = 1; step <= FailingSink.STEPS; step++) {
            FailingSink failing = new FailingSink(step);
            var unused = hub.watch(
                    new WatchStartPoint(view(), Optional.empty(), newest -> Optional.empty()), PAYMENTS, failing);
            watch();
            change("payments/i-" + (step + 1));
            hub.closeAll(new IllegalStateException("the node stops"));
            assertThat(failing.calls).as("calls of the outlet").isGreaterThanOrEqualTo(step);
            assertThat(hub.open())
                    .as("watches after a failure of step %s", step)
                    .isZero();
            assertThat(sink.sent)
                    .as("what the other reader is told")
                    .hasExactlyElementsOfTypes(Snapshot.class, Synced.class, Changes.class);
            assertThat(sink.end).isNotNull();
            sink.sent.clear();
            hub.reopen();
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
        return sink.sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private void change(String key) {
        change(Fixtures.register(key));
    }

    private void change(Command command) {
        hub.onChanges(List.of(apply(command)), view());
    }

    private void coalescedChange(String key) {
        ChangeSet set = apply(Fixtures.register(key));
        List<Change> events = new ArrayList<>(set.events());
        events.add(new CoalescedRevisions(set.revision() - 1));
        hub.onChanges(List.of(new ChangeSet(set.revision(), set.timeMillis(), events)), view());
    }

    private ChangeSet apply(Command command) {
        List<LoggedCommand> commands = List.of(LoggedCommand.internal(command));
        return Objects.requireNonNull(registry.apply(registry.nextHeader(registry.timeMillis()), commands)
                .get(0)
                .changes());
    }

    private void watch() {
        var unused =
                hub.watch(new WatchStartPoint(view(), Optional.empty(), newest -> Optional.empty()), PAYMENTS, sink);
    }

    private RecordingSink watchInGroup(long groupId, long watchId) {
        RecordingSink member = new RecordingSink();
        member.sharing = new BookmarkSharing(groupId, watchId);
        var unused =
                hub.watch(new WatchStartPoint(view(), Optional.empty(), newest -> Optional.empty()), PAYMENTS, member);
        member.sent.clear();
        return member;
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
        List<RecordingSink> greedy =
                Stream.generate(() -> watchAs("greedy")).limit(10).toList();
        assertThatThrownBy(() -> watchAs("greedy")).has(errorCode(ErrorCode.TOO_MANY_WATCHES));

        List<RecordingSink> late =
                Stream.generate(() -> watchAs("late")).limit(5).toList();

        assertThatThrownBy(() -> watchAs("late")).has(errorCode(ErrorCode.TOO_MANY_WATCHES));
        assertThatThrownBy(() -> watchAs("greedy")).has(errorCode(ErrorCode.TOO_MANY_WATCHES));
        assertThat(greedy)
                .filteredOn(each -> errorCode(ErrorCode.TOO_MANY_WATCHES).matches(each.end))
                .hasSize(5);
        assertThat(late).allSatisfy(each -> assertThat(each.end).isNull());
        assertThat(hub.open()).isEqualTo(10);
    }

    private RecordingSink watchAs(String caller) {
        WatchAuthorizer permit = new WatchAuthorizer() {
            @Override
            public Optional<RuntimeException> findDenial(CatalogView newest) {
                return Optional.empty();
            }

            @Override
            public String caller() {
                return caller;
            }
        };
        RecordingSink reader = new RecordingSink();
        var unused = hub.watch(new WatchStartPoint(view(), Optional.empty(), permit), PAYMENTS, reader);
        return reader;
    }

    /** A sink that records messages, and is ready until it is paused or has received a set number of them. */
    private static final class RecordingSink implements WatchSink {
        private final List<WatchMessage> sent = new ArrayList<>();
        private BookmarkSharing sharing = BookmarkSharing.NONE;
        private boolean ready = true;
        private int capacity = Integer.MAX_VALUE;
        private @Nullable RuntimeException end;

        @Override
        public boolean isReady() {
            return ready && sent.size() < capacity;
        }

        @Override
        public BookmarkSharing bookmarkSharing() {
            return sharing;
        }

        @Override
        public void send(WatchMessage content) {
            sent.add(content);
        }

        @Override
        public void end(RuntimeException cause) {
            end = cause;
        }
    }

    /** A sink that throws from a given call onward, like that of a protocol server with an unexpected transport error. */
    private static final class FailingSink implements WatchSink {
        /** Number of sink calls for a watch with a snapshot and one change: the readiness checks, three messages and the close. */
        static final int STEPS = 10;

        private final int failsAt;
        private int calls;

        FailingSink(int failsAt) {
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
        public void send(WatchMessage content) {
            call();
        }

        @Override
        public void end(RuntimeException cause) {
            call();
        }
    }
}
