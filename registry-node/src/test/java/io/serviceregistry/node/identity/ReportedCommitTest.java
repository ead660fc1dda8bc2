package io.serviceregistry.node.identity;

import static io.serviceregistry.node.identity.SimIdentityNetwork.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.identity.SimIdentityNetwork.SimNode;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which reports of committed entries restrict the votes of a node that is not ready, and for how long. */
class ReportedCommitTest {
    private final SimIdentityNetwork network = new SimIdentityNetwork();
    private final SimNode n1 = network.founder("n1", "real");
    private final SimNode n2 = network.founder("n2", "real");

    @Test
    void aStartingNodeBelievesAMemberWhoseVersionItDoesNotKnow() {
        report(new CommittedRange(3, 10, 20, true));

        assertThat(n1.identity.findMissingCommit(3, 19).orElseThrow()).contains("entry 20 of term 3", "restart n1");
        assertThat(n1.identity.findMissingCommit(4, 15))
                .as("a log with a later term")
                .isEmpty();
    }

    @Test
    void anUnknownDirectoryCannotBlockTheElectionsOfAMemberThatHasBeenReady() throws IOException {
        n1.ready(THREE);
        report(new CommittedRange(9, 30, 40, true));

        n1.ready(Set.of());

        assertThat(n1.identity.findMissingCommit(3, 20)).isEmpty();
    }

    @Test
    void aDelayedMessageDoesNotLowerAReport() {
        report(new CommittedRange(3, 10, 15, true));
        String delayed = n2.identity.headerFor("n1");
        report(new CommittedRange(3, 10, 20, true));

        assertThat(n1.identity.findRejection("n2", delayed)).isEmpty();

        assertThat(n1.identity.findMissingCommit(3, 19)).isPresent();
    }

    @Test
    void aReportLastsUntilTheNodeHasCommittedTheEntryItself() {
        report(new CommittedRange(3, 10, 20, true));

        n1.identity.onCommitted(new CommittedRange(3, 10, 19, true));
        assertThat(n1.identity.findMissingCommit(3, 19)).isPresent();

        n1.identity.onCommitted(new CommittedRange(3, 10, 20, true));
        assertThat(n1.identity.findMissingCommit(3, 19))
                .as("left to Raft's own rule")
                .isEmpty();
    }

    @Test
    void aReportFromAnotherHistoryStopsBlockingElectionsWhenTheLogIsOpened() {
        report(new CommittedRange(4, 15, 30, true));
        assertThat(n1.identity.findMissingCommit(3, 20)).isPresent();

        n1.identity.onCommitted(new CommittedRange(3, 10, 20, true));

        assertThat(n1.identity.findMissingCommit(3, 20)).isEmpty();
    }

    private void report(CommittedRange range) {
        n2.identity.onCommitted(range);
        assertThat(n1.accepts(n2)).isTrue();
    }
}
