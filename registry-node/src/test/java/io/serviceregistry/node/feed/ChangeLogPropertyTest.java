package io.serviceregistry.node.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ChangeLogPropertyTest {
    @Test
    void aLogWithGapsReadsLikeAListOfItsLatestChangeSets() {
        SeededProperty.check(ChangeLogPropertyTest.class, 5, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            int capacity = 1 + random.nextInt(600);
            ChangeLog log = ChangeLog.withGaps(2 * capacity, Long.MAX_VALUE, () -> 2);
            TreeSet<Long> retained = new TreeSet<>();
            long evicted = 0;
            for (int i = 0; i < 700; i++) {
                long revision = log.last() + 1 + (random.nextBoolean() ? 0 : random.nextInt(20));
                log.append(new ChangeSet(revision, 0, List.of()));
                retained.add(revision);
                evicted = retained.size() > capacity ? retained.pollFirst() : evicted;

                long probe = random.nextLong(revision + 2);
                assertThat(log.from(probe, 3).map(ChangeLogPropertyTest::revisions))
                        .isEqualTo(
                                probe <= evicted
                                        ? Optional.empty()
                                        : Optional.of(retained.tailSet(probe).stream()
                                                .limit(3)
                                                .toList()));
                assertThat(revisions(log.through(probe, 2)))
                        .isEqualTo(retained.headSet(probe, true).descendingSet().stream()
                                .limit(2)
                                .sorted()
                                .toList());
                assertThat(log.countAfter(probe))
                        .isEqualTo(retained.tailSet(probe, false).size());
            }
        });
    }

    @Test
    void theLocalLogRejectsAGap() {
        assertThatThrownBy(() -> new ChangeLog(10, 1_000).append(new ChangeSet(2, 0, List.of())))
                .hasMessage("revision 2 (expected: 1)");
    }

    private static List<Long> revisions(List<ChangeSet> sets) {
        return sets.stream().map(ChangeSet::revision).toList();
    }
}
