package io.serviceregistry.cli.kubernetes.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.testkit.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Starts each test with the originals 0 to 9 and their copies. */
class IncrementalCopierTest {
    private static final Set<String> ALL_NAMESPACES = Set.of(KubeResource.ALL_NAMESPACES);

    private final ManualClock clock = new ManualClock();
    private final MapTarget target = new MapTarget();
    private final List<String> log = new ArrayList<>();
    private final IncrementalCopier<Integer, String, String> copier =
            new IncrementalCopier<>(target, KubeFixtures.SETTINGS, clock, new SkippedObjectLog(log::add));

    @BeforeEach
    void copyTenOriginals() throws IOException {
        IntStream.range(0, 10).forEach(key -> copier.put(key, "up"));
        runAfter(0);
        assertThat(target.copies).hasSize(10);
        target.touched.clear();
    }

    @Test
    void aChangeTouchesOnlyItsOwnCopy() throws IOException {
        copier.put(3, "down");
        copier.put(4, "up");
        runAfter(0);

        assertThat(target.copies).containsEntry(3, "down");
        assertThat(target.touched).containsExactly(3);
    }

    @Test
    void seenDeletionsAreAppliedEvenIfTheyRemoveEverything() throws IOException {
        IntStream.range(0, 10).forEach(copier::remove);
        runAfter(0);

        assertThat(target.copies).isEmpty();
    }

    @Test
    void aDelayedRemovalIsCancelledByAReturnAndSuspendedByADisconnection() throws IOException {
        copier.removeAfterDelay(0);
        copier.removeAfterDelay(1);
        runAfter(0);
        copier.put(0, "up");
        runAfter(1);
        assertThat(target.copies).containsKey(0).doesNotContainKey(1);

        copier.removeAfterDelay(2);
        copier.disconnected(ALL_NAMESPACES);
        clock.sleep(Duration.ofHours(1));
        copier.writePending();
        assertThat(target.copies).containsKey(2);
    }

    @Test
    void aDelayedRemovalWaitsForASlowListThatMayShowAMove() throws IOException {
        copier.removeAfterDelay(0);
        copier.removeAfterDelay(1);
        copier.forget(2);
        copier.setRelisting(ALL_NAMESPACES);
        runAfter(20);
        assertThat(target.copies).hasSize(10);

        copier.put(0, "up");
        copier.setRelisting(Set.of());
        runAfter(0);
        assertThat(target.copies).hasSize(8).containsKey(0);
    }

    @Test
    void aFailedNamespaceDoesNotSuspendTheSeenDeletionsOfOthers() throws IOException {
        copier.removeAfterDelay(1);
        copier.removeAfterDelay(2);
        copier.setRelisting(Set.of("odd"));
        copier.disconnected(Set.of("odd"));
        runAfter(1);

        assertThat(target.copies).hasSize(9).doesNotContainKey(2);
    }

    @Test
    void aListThatLacksHalfOfTheCopiesIsTrusted() throws IOException {
        IntStream.range(0, 5).forEach(copier::forget);
        runAfter(1);

        assertThat(target.copies).containsOnlyKeys(5, 6, 7, 8, 9);
    }

    @Test
    void aMassDeletionWaitsEvenIfTheSourceIsHalfRefilledWhileSeenChangesApply() throws IOException {
        IntStream.range(0, 10).forEach(copier::forget);
        runAfter(1);
        assertThat(copier.deferredRemovals()).isEqualTo(10);

        IntStream.range(0, 8).forEach(key -> copier.put(key, "up"));
        copier.remove(0);
        runAfter(299);
        assertThat(target.copies).hasSize(9).doesNotContainKey(0);
        assertThat(copier.isInSync()).isFalse();

        runAfter(1);
        assertThat(target.copies).hasSize(7);
        assertThat(copier.isInSync()).isTrue();
    }

    @Test
    void aDisconnectionRestartsTheMassDeletionDelay() throws IOException {
        IntStream.range(0, 6).forEach(copier::forget);
        runAfter(1);
        runAfter(200);
        copier.disconnected(ALL_NAMESPACES);
        runAfter(1);
        runAfter(200);

        assertThat(target.copies).hasSize(10);
    }

    @Test
    void copiesOfAMalformedObjectRemainAndDoNotDeferOtherRemovals() throws IOException {
        target.unread = key -> key < 7;
        IntStream.range(0, 8).forEach(copier::forget);
        runAfter(1);

        assertThat(target.copies).hasSize(9).doesNotContainKey(7);
        assertThat(copier.isInSync()).isTrue();
    }

    @Test
    void aRejectedWriteIsLoggedOnceAndRetriedWithoutBlockingOthers() throws IOException {
        target.rejects = key -> key == 1;
        copier.put(1, "down");
        copier.put(2, "down");
        runAfter(0);
        runAfter(15);
        assertThat(target.copies).containsEntry(1, "up").containsEntry(2, "down");

        target.rejects = key -> false;
        runAfter(15);
        assertThat(target.copies).containsEntry(1, "down");
        assertThat(log).containsExactly("Skipped 1: denied");
    }

    private void runAfter(int seconds) throws IOException {
        clock.sleep(Duration.ofSeconds(seconds));
        copier.writePending();
        copier.removeOrphans();
    }

    private static final class MapTarget implements CopyTarget<Integer, String, String> {
        final Map<Integer, String> copies = new HashMap<>();
        final Set<Integer> touched = new HashSet<>();
        Predicate<Integer> unread = key -> false;
        Predicate<Integer> rejects = key -> false;

        @Override
        public @Nullable String copy(Integer key) {
            touched.add(key);
            return copies.get(key);
        }

        @Override
        public Map<Integer, String> copies() {
            touched.addAll(copies.keySet());
            return new HashMap<>(copies);
        }

        @Override
        public String kubeNamespace(Integer key) {
            return key % 2 == 0 ? "even" : "odd";
        }

        @Override
        public boolean isUpToDate(String copy, String original) {
            return copy.equals(original);
        }

        @Override
        public boolean mayHaveUnreadOriginal(Integer key, String copy) {
            return unread.test(key);
        }

        @Override
        public void put(Map<Integer, String> originals, BiConsumer<Integer, String> rejected) {
            originals.forEach((key, value) -> {
                if (rejects.test(key)) {
                    rejected.accept(key, "denied");
                } else {
                    copies.put(key, value);
                }
            });
        }

        @Override
        public void remove(Map<Integer, String> removed, BiConsumer<Integer, String> rejected) {
            copies.keySet().removeAll(removed.keySet());
        }
    }
}
