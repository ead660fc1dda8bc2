package io.serviceregistry.node.core.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.cluster.state.DigestComparison.Verdict;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class DigestComparisonTest {
    private static final Long A = 0xAL;
    private static final Long B = 0xBL;
    private static final Long C = 0xCL;
    private static final @Nullable Long NO_DIGEST = null;

    @Nested
    class Verdicts {
        @Test
        void detectsTheNodeThatDivergesFromTheMajority() {
            assertThat(verdicts(A, A, B)).containsExactly(Verdict.RIGHT, Verdict.RIGHT, Verdict.WRONG);
            assertThat(verdicts(A, B, B)).containsExactly(Verdict.WRONG, Verdict.RIGHT, Verdict.RIGHT);
        }

        @Test
        void aMissingDigestNeverCountsAsAMatch() {
            assertThat(verdicts(A, A, NO_DIGEST)).containsExactly(Verdict.RIGHT, Verdict.RIGHT, Verdict.OPEN);
            assertThat(verdicts(A, NO_DIGEST, NO_DIGEST)).containsExactly(Verdict.OPEN, Verdict.OPEN, Verdict.OPEN);
            assertThat(verdicts(NO_DIGEST, NO_DIGEST, NO_DIGEST)).containsOnly(Verdict.OPEN);
        }

        @Test
        void allNodesDivergeIfNoDigestHasAMajority() {
            assertThat(verdicts(A, B, C)).containsOnly(Verdict.WRONG);
            assertThat(verdicts(A, B)).containsOnly(Verdict.WRONG);
            assertThat(verdicts(A, B, NO_DIGEST)).containsExactly(Verdict.WRONG, Verdict.WRONG, Verdict.OPEN);
            assertThat(verdicts(A, A, B, B, C)).containsOnly(Verdict.WRONG);
        }

        @Test
        void requiresAMajorityOfAllVotersNotOfRespondents() {
            assertThat(verdicts(A, A, NO_DIGEST, NO_DIGEST, NO_DIGEST)).containsOnly(Verdict.OPEN);
            assertThat(verdicts(A, A, A, B, NO_DIGEST))
                    .containsExactly(Verdict.RIGHT, Verdict.RIGHT, Verdict.RIGHT, Verdict.WRONG, Verdict.OPEN);
        }

        @Test
        void aSingleNodeIsConsistent() {
            assertThat(verdicts(A)).containsExactly(Verdict.RIGHT);
        }

        @Test
        void prefersTheLocalDigestToTheReportedOne() {
            DigestComparison compared = compared(A, A, B);

            assertThat(compared.verdict("n3", A))
                    .as("rebuilt since it reported")
                    .isEqualTo(Verdict.RIGHT);
            assertThat(compared.verdict("n2", B)).isEqualTo(Verdict.WRONG);
            assertThat(compared(A, A, NO_DIGEST).verdict("n3", B)).isEqualTo(Verdict.WRONG);
        }

        @Test
        void tracksTheLastMatchedAndDivergedIndexes() {
            DigestComparison later = compared(A, A, B).after(new CompareStates(1, 20, reports(B, B, NO_DIGEST)));

            assertThat(later.nodes())
                    .containsExactly(
                            new NodeDigestStatus("n1", B, 20, 0),
                            new NodeDigestStatus("n2", B, 20, 0),
                            new NodeDigestStatus("n3", NO_DIGEST, 0, 10));
            assertThat(later.find("n3"))
                    .satisfies(standing -> assertThat(standing.hasDiverged()).isTrue());
            DigestComparison healed = later.after(new CompareStates(1, 30, reports(A, A, A)));
            assertThat(healed.find("n3")).isEqualTo(new NodeDigestStatus("n3", A, 30, 10));
        }
    }

    @Nested
    class InTheLog {
        private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

        @Test
        void aComparisonIsPartOfTheStateAndOfItsDigest() {
            long before = registry.digest();
            registry.apply(new CompareStates(registry.term(), 2, reports(A, A, B)));

            assertThat(registry.image().comparison().comparedIndex()).isEqualTo(2);
            assertThat(registry.digest()).isNotEqualTo(before);
            assertThat(registry.revision()).as("no change of the catalog").isZero();
        }

        @Test
        void aDeposedLeadersComparisonDoesNothing() {
            registry.apply(new CompareStates(registry.term() - 1, 2, reports(A, A, B)));

            assertThat(registry.image().comparison()).isEqualTo(DigestComparison.NONE);
        }

        @Test
        void ignoresComparisonsOfStaleOrFutureIndexes() {
            registry.apply(new CompareStates(registry.term(), 3, reports(A, A, A)));
            DigestComparison first = registry.image().comparison();
            long next = registry.image().logIndex() + 1;
            registry.apply(new CompareStates(registry.term(), 3, reports(A, A, B)));
            registry.apply(new CompareStates(registry.term(), 2, reports(A, A, B)));
            registry.apply(new CompareStates(registry.term(), next + 2, reports(A, A, B)));

            assertThat(registry.image().comparison()).isEqualTo(first);
        }
    }

    private static List<Verdict> verdicts(@Nullable Long... digests) {
        DigestComparison compared = compared(digests);
        return compared.nodes().stream()
                .map(standing -> compared.verdict(standing.nodeId(), null))
                .toList();
    }

    private static DigestComparison compared(@Nullable Long... digests) {
        return DigestComparison.NONE.after(new CompareStates(1, 10, reports(digests)));
    }

    private static List<DigestReport> reports(@Nullable Long... digests) {
        List<DigestReport> reports = new ArrayList<>();
        for (int i = 0; i < digests.length; i++) {
            reports.add(new DigestReport("n" + (i + 1), digests[i]));
        }
        return reports;
    }
}
