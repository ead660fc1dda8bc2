package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DigestCheckerTest {
    private final DigestChecker checker = new DigestChecker();

    @Test
    void acceptsEqualDigestsAtOneIndex() {
        checker.add("n1", 7, "aa");
        checker.add("n2", 8, "bb");
        checker.add("n2", 7, "aa");
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.compared()).isEqualTo(1);
    }

    @Test
    void reportsDifferentDigestsAtOneIndex() {
        checker.add("n1", 7, "aa");
        checker.add("n2", 7, "ab");
        assertThat(checker.violations())
                .singleElement()
                .satisfies(violation -> assertThat(violation.promise()).isEqualTo("SameDigestAtSameIndex"));
    }

    @Test
    void reportsTwoDigestsOfOneNodeAtOneIndex() {
        checker.add("n1", 7, "aa");
        checker.add("n1", 7, "ab");
        assertThat(checker.violations()).hasSize(1);
    }

    @Test
    void matchRequiresAllNodesAtOneIndex() {
        checker.add("n1", 7, "aa");
        checker.add("n2", 8, "bb");
        assertThat(checker.allMatchSince(7, 2)).isFalse();
        checker.add("n1", 8, "bb");
        assertThat(checker.allMatchSince(7, 2)).isTrue();
        assertThat(checker.allMatchSince(9, 2)).isFalse();
    }
}
