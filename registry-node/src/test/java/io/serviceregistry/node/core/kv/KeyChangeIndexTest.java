package io.serviceregistry.node.core.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyChangeIndexTest {
    @Test
    void anImageKeepsItsChangesWhileTheIndexGrowsAndShrinks() {
        record Copy(KeyChangeIndex.Image image, List<KeyRevision> expected) {}
        Random random = new Random(1);
        KeyChangeIndex index = new KeyChangeIndex(List.of());
        List<KeyRevision> expected = new ArrayList<>();
        List<Copy> copies = new ArrayList<>();
        for (int step = 1; step <= 12_000; step++) {
            boolean grows = step / 3_000 % 2 == 0;
            if (expected.isEmpty() || random.nextInt(10) < (grows ? 8 : 1)) {
                expected.add(change(step));
                index.add(change(step));
            } else {
                index.remove(expected.remove(random.nextInt(expected.size())));
            }
            if (step % 97 == 0) {
                copies.add(new Copy(index.image(), List.copyOf(expected)));
            }
        }

        assertThat(copies).allSatisfy(copy -> {
            assertThat(copy.image().stream().toList()).isEqualTo(copy.expected());
            assertThat(copy.image()).isEqualTo(new KeyChangeIndex(copy.expected()).image());
            assertThat(copy.image().from(change(7_000)).stream().toList())
                    .isEqualTo(copy.expected().stream()
                            .filter(change -> change.revision() >= 7_000)
                            .toList());
        });
    }

    @Test
    void removedChangesAreReleasedWithoutAFurtherWrite() {
        List<KeyRevision> all =
                LongStream.range(0, 50_000).mapToObj(KeyChangeIndexTest::change).toList();
        KeyChangeIndex index = new KeyChangeIndex(all);

        all.forEach(index::remove);

        assertThat(index.image().length()).isLessThan(1_000);
    }

    private static KeyRevision change(long revision) {
        return new KeyRevision(revision, new QualifiedName("default", "key-" + revision));
    }
}
