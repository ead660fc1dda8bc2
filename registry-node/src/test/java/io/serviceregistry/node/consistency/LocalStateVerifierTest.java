package io.serviceregistry.node.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how node n1 evaluates the consistency checks in the log. */
class LocalStateVerifierTest {
    private static final Long WRONG = 99L;

    private final List<Optional<DigestMismatch>> notifications = new ArrayList<>();
    private DigestHistory digests = new DigestHistory(10);
    private LocalStateVerifier verifier = new LocalStateVerifier("n1", digests, notifications::add);
    private RegistryState state = new RegistryState(StateImage.empty());
    private long index;

    @Test
    void isTrustedWhileItHasTheDigestOfTheMajority() {
        applyUpTo(12);
        Long mine = digestAt(10);
        compare(10, mine, mine, WRONG);

        assertThat(verifier.isTrusted()).isTrue();
        assertThat(verifier.verifiedIndex()).isEqualTo(10);
        assertThat(notifications).isEmpty();
    }

    @Test
    void isUntrustedAfterDivergingAndNotifiesOnce() {
        applyUpTo(12);
        compare(10, digestAt(10), WRONG, WRONG);
        applyUpTo(23);
        compare(20, digestAt(20), WRONG, WRONG);

        assertThat(verifier.isTrusted()).isFalse();
        assertThat(verifier.divergence()).contains(new DigestMismatch(20, digestAt(20), WRONG));
        assertThat(notifications)
                .singleElement()
                .satisfies(first -> assertThat(first).isPresent());
    }

    @Test
    void usesItsLocalDigestIfItsReportIsMissing() {
        applyUpTo(12);
        compare(10, null, WRONG, WRONG);

        assertThat(verifier.isTrusted()).isFalse();
    }

    @Test
    void staysUntrustedUntilALaterCheckPasses() {
        applyUpTo(12);
        compare(10, digestAt(10), WRONG, WRONG);
        applyUpTo(23);
        compare(20, null, null, WRONG);
        assertThat(verifier.isTrusted()).isFalse();

        applyUpTo(33);
        compare(30, digestAt(30), digestAt(30), WRONG);
        assertThat(verifier.isTrusted()).isTrue();
        assertThat(notifications).extracting(Optional::isPresent).containsExactly(true, false);
    }

    @Test
    void isUntrustedIfDigestsDifferWithoutAMajority() {
        applyUpTo(12);
        compare(10, digestAt(10), WRONG, null);

        assertThat(verifier.divergence()).contains(new DigestMismatch(10, digestAt(10), null));
    }

    @Test
    void isTrustedIfItsStateWasRebuiltSinceAWrongReport() {
        applyUpTo(12);
        Long rebuilt = digestAt(10);
        compare(10, WRONG, rebuilt, rebuilt); // n1 reported a wrong digest before its restart

        assertThat(verifier.isTrusted()).isTrue();
    }

    @Test
    void usesItsReportedDigestAfterRestoringALaterSnapshot() {
        applyUpTo(12);
        restartFromSnapshot();
        compare(10, WRONG, 1L, 1L);

        assertThat(verifier.isTrusted()).isFalse();
    }

    @Test
    void staysUntrustedAfterRestoringASnapshotThatRecordsItsDivergence() {
        applyUpTo(12);
        compare(10, digestAt(10), WRONG, WRONG);
        restartFromSnapshot();
        assertThat(verifier.divergence())
                .contains(new DigestMismatch(
                        10, notifications.get(0).orElseThrow().digest(), WRONG));

        applyUpTo(23);
        compare(20, digestAt(20), digestAt(20), digestAt(20));
        assertThat(verifier.isTrusted()).isTrue();
    }

    @Test
    void recordsADigestAtEveryIntervalAndRetainsTheLatest() {
        applyUpTo(10 * (DigestHistory.MAX_DIGESTS + 2) + 3);

        assertThat(digests.at(20)).isEmpty();
        assertThat(digests.at(30)).isPresent();
        assertThat(digests.at(35)).isEmpty();
        assertThat(digests.newestIndex()).isEqualTo(10 * (DigestHistory.MAX_DIGESTS + 2));
    }

    @Test
    void aReplicaIsUntrustedWhileTheVotersDisagreeWithoutAMajority() {
        verifier = new LocalStateVerifier(ReplicaId.of("r1"), digests, notifications::add);
        applyUpTo(12);

        compare(10, digestAt(10), WRONG, null);
        assertThat(verifier.isTrusted()).isFalse();

        applyUpTo(23);
        compare(20, digestAt(20), WRONG, digestAt(20));
        assertThat(verifier.isTrusted()).isTrue();
    }

    private void restartFromSnapshot() {
        digests = new DigestHistory(10);
        verifier = new LocalStateVerifier("n1", digests, notifications::add);
        verifier.onRestore(state.image());
    }

    private void applyUpTo(long last) {
        while (index < last) {
            apply(List.of());
        }
    }

    private void compare(long at, @Nullable Long n1, @Nullable Long n2, @Nullable Long n3) {
        apply(List.of(new CompareStates(
                1, at, List.of(new DigestReport("n1", n1), new DigestReport("n2", n2), new DigestReport("n3", n3)))));
    }

    private void apply(List<CompareStates> commands) {
        index++;
        state.beginEntry(new LogEntryHeader(1, index, 1, index));
        commands.forEach(command -> state.apply(LoggedCommand.internal(command)));
        verifier.onApply(state.image());
    }

    private Long digestAt(long at) {
        return digests.at(at).orElseThrow();
    }
}
