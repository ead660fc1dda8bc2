package io.serviceregistry.node.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.internal.sync.SyncInventory;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.SeededProperty;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs a two-way bridge between two simulated systems that change, fail, reject writes and lose their data at random. */
class ReconcilerPropertyTest {
    private static final int KEYS = 12;

    private record Instance(int key, int version, boolean copy) {}

    @Test
    void protectsLivingAndForeignInstancesAndConverges() {
        SeededProperty.check(ReconcilerPropertyTest.class, 100, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            ManualClock clock = new ManualClock();
            Side left = new Side();
            Side right = new Side();
            List<Direction> bridge =
                    List.of(new Direction(left, right, random, clock), new Direction(right, left, random, clock));
            for (int step = 0; step < 300; step++) {
                (random.nextBoolean() ? left : right).change(random, clock);
                clock.advance(Duration.ofSeconds(random.nextInt(20)));
                left.refill(random, clock);
                right.refill(random, clock);
                bridge.get(random.nextInt(2)).runRound(true);
            }
            for (int round = 0; round < 3; round++) {
                clock.advance(Reconciler.REFILL_TIMEOUT);
                left.refill(random, clock);
                right.refill(random, clock);
                bridge.forEach(direction -> direction.runRound(false));
            }
            for (Direction direction : bridge) {
                direction.assertConverged();
            }
        });
    }

    @Test
    void retriesARejectedWriteWithBackoffButAChangedInstanceAtOnce() {
        ManualClock clock = new ManualClock();
        Side source = new Side();
        Direction direction = new Direction(source, new Side(), new SplittableRandom(1), clock);
        source.register(1, 1);
        direction.rejectsAll = true;
        List<Integer> attemptedAt = new ArrayList<>();
        for (int second = 0; second < 60; second++) {
            if (second == 50) {
                source.register(1, 2);
            }
            if (direction.runRound(false) > 0) {
                attemptedAt.add(second);
            }
            clock.advance(Duration.ofSeconds(1));
        }
        assertThat(attemptedAt).containsExactly(0, 1, 2, 4, 8, 16, 31, 46, 50);
    }

    /** A system with a catalog, which it may lose, and the living instances that then register again. */
    private static final class Side {
        final Map<Integer, Instance> living = new TreeMap<>();
        final Map<Integer, Instance> catalog = new TreeMap<>();
        boolean hasMarker;
        long refilledAtNanos = ManualClock.START_NANOS;

        void register(int key, int version) {
            living.put(key, new Instance(key, version, false));
            catalog.put(key, living.get(key));
        }

        void change(SplittableRandom random, ManualClock clock) {
            int key = random.nextInt(KEYS);
            if (random.nextInt(20) == 0 && hasMarker) {
                catalog.clear();
                hasMarker = false;
                refilledAtNanos = clock.monotonicNanos() + Reconciler.REFILL_TIMEOUT.toNanos();
            } else if (random.nextInt(3) == 0) {
                register(key, random.nextInt());
            } else if (living.remove(key) != null) {
                catalog.computeIfPresent(key, (any, stored) -> stored.copy() ? stored : null);
            }
        }

        void refill(SplittableRandom random, ManualClock clock) {
            living.forEach((key, instance) -> {
                if (clock.monotonicNanos() - refilledAtNanos >= 0 || random.nextInt(20) == 0) {
                    catalog.put(key, instance);
                }
            });
        }
    }

    /** One direction of the bridge. Checks each write against the true state of both sides. */
    private static final class Direction implements Reconciler.Adapter<Integer, Instance, Instance> {
        final Side from;
        final Side to;
        final SplittableRandom random;
        final ManualClock clock;
        Reconciler<Integer, Instance, Instance> reconciler;
        boolean faulty;
        boolean rejectsAll;
        int writes;

        Direction(Side from, Side to, SplittableRandom random, ManualClock clock) {
            this.from = from;
            this.to = to;
            this.random = random;
            this.clock = clock;
            this.reconciler = new Reconciler<>(clock::monotonicNanos);
        }

        /** Runs a round and returns the number of attempted writes. */
        int runRound(boolean withFaults) {
            faulty = withFaults;
            writes = 0;
            if (fault(40)) {
                reconciler = new Reconciler<>(clock::monotonicNanos); // a restart of the bridge
            }
            try {
                var unused = reconciler.reconcile(this);
            } catch (IOException e) {
                assertThat(faulty).as("only injected faults fail a round").isTrue();
            }
            return writes;
        }

        void assertConverged() {
            List<Instance> expected = from.living.values().stream()
                    .filter(original -> !to.living.containsKey(original.key()))
                    .map(original -> new Instance(original.key(), original.version(), true))
                    .toList();
            assertThat(to.catalog.values()).filteredOn(Instance::copy).containsExactlyElementsOf(expected);
            assertThat(runRound(false)).as("writes after convergence").isZero();
        }

        @Override
        public SyncInventory<Integer, Instance> source() throws IOException {
            return read(from);
        }

        @Override
        public SyncInventory<Integer, Instance> target() throws IOException {
            return read(to);
        }

        @Override
        public boolean isUpToDate(Instance copy, Instance original) {
            return copy.version() == original.version();
        }

        @Override
        public void put(Map<Integer, Instance> originals, BiConsumer<Integer, String> rejected) throws IOException {
            for (Instance original : originals.values()) {
                assertThat(original.copy()).as("a copy is copied back").isFalse();
                if (accepts(original.key(), rejected)) {
                    to.catalog.put(original.key(), new Instance(original.key(), original.version(), true));
                }
            }
        }

        @Override
        public void remove(Map<Integer, Instance> copies, BiConsumer<Integer, String> rejected) throws IOException {
            for (Instance copy : copies.values()) {
                assertThat(from.living)
                        .as("the copy of a living instance is removed")
                        .doesNotContainKey(copy.key());
                if (accepts(copy.key(), rejected)) {
                    to.catalog.remove(copy.key());
                }
            }
        }

        @Override
        public boolean suspectsDataLoss(int missing, int copies) throws IOException {
            failRandomly();
            return !from.hasMarker;
        }

        @Override
        public boolean trustSource() {
            from.hasMarker = !fault(4);
            return from.hasMarker;
        }

        private SyncInventory<Integer, Instance> read(Side side) throws IOException {
            failRandomly();
            int unread = fault(3) ? random.nextInt(1 << KEYS) : 0;
            Predicate<Integer> isUnread = key -> (unread >> key & 1) != 0;
            Stream<Instance> returned = side.catalog.values().stream().filter(each -> !isUnread.test(each.key()));
            return SyncInventory.of(returned, Instance::key, Instance::copy, unread == 0 ? null : isUnread);
        }

        private boolean accepts(int key, BiConsumer<Integer, String> rejected) throws IOException {
            writes++;
            Instance existing = to.catalog.get(key);
            assertThat(existing == null || existing.copy())
                    .as("the bridge owns the instance that it changes")
                    .isTrue();
            failRandomly();
            boolean accepted = !rejectsAll && !fault(5);
            if (!accepted) {
                rejected.accept(key, "rejected");
            }
            return accepted;
        }

        private void failRandomly() throws IOException {
            if (fault(30)) {
                throw new IOException("unavailable");
            }
        }

        private boolean fault(int oneIn) {
            return faulty && random.nextInt(oneIn) == 0;
        }
    }
}
