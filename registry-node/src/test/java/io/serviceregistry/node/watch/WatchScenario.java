package io.serviceregistry.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.RandomLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;

/** One run of the watch simulation: a random log and random watchers, with all choices derived from a seed. */
final class WatchScenario {
    private static final int STEPS = 400;
    private static final int MAX_READERS = 6;
    private static final List<Predicate<InstanceView>> HEALTH_FILTERS =
            List.of(instance -> true, InstanceView::isOffered, instance -> instance.status() != EffectiveStatus.LAPSED);
    private static final List<Predicate<InstanceView>> SELECTORS = List.of(
            instance -> true,
            instance -> true,
            instance -> instance.instance().spec().weight() % 2 == 0,
            instance -> instance.instance().key().instanceId().hashCode() % 3 == 0);
    private static final List<List<String>> SERVICES =
            List.of(List.of(), List.of("a"), List.of("b"), List.of("a", "b"));

    /**
     * Counts of the situations that a simulation run reached.
     *
     * @param sent the number of messages sent
     * @param coalesced the number of coalesced batches received
     * @param resyncs the number of resyncs
     * @param tooSlow the number of watches closed as too slow
     * @param resumed the number of watches resumed from an earlier position
     */
    record Coverage(long sent, int coalesced, int resyncs, int tooSlow, int resumed) {}

    /** A subscription and its watcher. */
    private record Watch(WatchSubscription subscription, VerifyingWatcher reader) {}

    private final SplittableRandom random;
    private final WatchBug bug;
    private final RandomLog log;
    private final RegistryState state = new RegistryState(StateImage.empty());
    private final ReferenceHistory history = new ReferenceHistory();
    private final RandomExecutor thread;
    private final RandomExecutor pool;
    private final WatchHub hub;
    private final List<Watch> watches = new ArrayList<>();
    private int coalesced;
    private int resyncs;
    private int tooSlow;
    private int resumed;

    WatchScenario(long seed, WatchBug bug) {
        this.bug = bug;
        this.random = new SplittableRandom(seed);
        this.log = new RandomLog(seed);
        this.thread = RandomExecutor.inOrder();
        this.pool = RandomExecutor.anyOrder(random);
        WatchBatchLimits step =
                new WatchBatchLimits(1 + random.nextInt(12), 1 + random.nextInt(4), 1 + random.nextInt(5_000));
        this.hub = new WatchHub(
                new WatchLimits(1 + random.nextInt(60), 1 + random.nextInt(60_000), MAX_READERS, step),
                history::newest,
                thread,
                pool);
        history.add(new CatalogView(state.image()));
    }

    /** Runs the scenario, and throws if a watcher receives an incorrect message. */
    Coverage run() {
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> applyEntry();
                case 3 -> startWatch();
                case 4 -> grant(random.nextInt(4));
                case 5 -> leaveOrResume();
                case 6 -> tickHub();
                default -> runSome();
            }
        }
        catchUp();
        return new Coverage(hub.counts().sent(), coalesced, resyncs, tooSlow, resumed);
    }

    private void applyEntry() {
        RandomLog.LogEntry entry = log.next(state.image());
        state.beginEntry(entry.header());
        for (LoggedCommand command : entry.commands()) {
            var changes = state.apply(command).changes();
            history.add(new CatalogView(state.image()));
            if (changes != null) {
                history.add(changes);
                hub.onChanges(List.of(bug.alterChanges(changes)), history.newest());
            }
        }
        if (random.nextInt(60) == 0) {
            hub.onReset(history.newest());
        }
    }

    private void startWatch() {
        if (watches.size() < MAX_READERS) {
            WatchFilter filter = new WatchFilter(
                    "default",
                    new TreeSet<>(SERVICES.get(random.nextInt(SERVICES.size()))),
                    SELECTORS.get(random.nextInt(SELECTORS.size())),
                    HEALTH_FILTERS.get(random.nextInt(HEALTH_FILTERS.size())));
            start(new VerifyingWatcher(filter, history), Optional.empty());
        }
    }

    private void start(VerifyingWatcher reader, Optional<WatchStartPoint.Resume> resume) {
        if (hub.open() < MAX_READERS) {
            WatchStartPoint start = new WatchStartPoint(
                    history.newest(), resume.map(from -> bug.alterResume(from, history)), newest -> Optional.empty());
            WatchSubscription subscription = hub.watch(start, reader.filter(), bug.wrapSink(reader, history));
            watches.add(new Watch(subscription, reader));
        }
    }

    private void grant(int messages) {
        for (Watch watch : watches) {
            if (random.nextBoolean()) {
                watch.reader().grant(messages);
                watch.subscription().wake();
            }
        }
    }

    private void leaveOrResume() {
        if (watches.isEmpty()) {
            return;
        }
        Watch left = watches.remove(random.nextInt(watches.size()));
        left.subscription().cancel();
        count(left);
        VerifyingWatcher reader = left.reader();
        if (reader.revision() != VerifyingWatcher.NO_REVISION && random.nextInt(3) > 0) {
            resumed++;
            start(
                    new VerifyingWatcher(reader),
                    Optional.of(new WatchStartPoint.Resume(reader.revision(), random.nextInt(10) > 0)));
        }
    }

    private void count(Watch watch) {
        coalesced += watch.reader().coalesced();
        resyncs += watch.reader().resyncs();
        if (watch.reader().end() instanceof WatchTooSlowException error) {
            tooSlow++;
            watch.reader().checkResumePoint(error.resumeRevision());
        }
    }

    private void tickHub() {
        hub.tick();
        watches.forEach(watch -> bug.onTick(watch.subscription(), history));
        thread.run(random.nextInt(5));
    }

    private void runSome() {
        thread.run(random.nextInt(10));
        pool.run(random.nextInt(10));
    }

    /** Checks the Converges guarantee: every watcher that keeps reading eventually has the latest state. */
    private void catchUp() {
        for (int round = 0; round < 2 * BookmarkSender.INTERVAL_TICKS; round++) {
            hub.tick();
            for (Watch watch : watches) {
                watch.reader().grant(Integer.MAX_VALUE);
                watch.subscription().wake();
            }
            while (thread.run(1) + pool.run(1) > 0) {}
        }
        for (Watch watch : watches) {
            count(watch);
            if (watch.reader().end() == null) {
                assertThat(watch.reader().revision())
                        .as("Converges")
                        .isEqualTo(history.newest().image().revision());
            } else {
                assertThat(watch.reader().end()).isInstanceOf(WatchTooSlowException.class);
            }
        }
    }
}
