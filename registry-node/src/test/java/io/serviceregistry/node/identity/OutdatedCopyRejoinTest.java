package io.serviceregistry.node.identity;

import static io.serviceregistry.node.identity.SimIdentityNetwork.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.identity.SimIdentityNetwork.SimNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when an outdated copy of n1 is offered to rejoin. The member n2 knows the lost directory, and has no quorum. */
class OutdatedCopyRejoinTest {
    private static final String OFFER = "Too few members can run to replace this one";

    private final SimIdentityNetwork network = new SimIdentityNetwork();
    private final List<Long> skippedTerms = new ArrayList<>();
    private SimNode n2;
    private SimNode copy;
    private OutdatedCopyRejoin rejoin;

    @BeforeEach
    void startTheCopy() throws IOException {
        n2 = network.founder("n2", "real").ready(THREE);
        n2.identity.onCommitted(new CommittedRange(3, 10, 20, true));
        SimNode snapshot = network.founder("n1", "real").ready(THREE).stop();
        assertThat(n2.accepts(snapshot.startCopy().ready(THREE).stop())).isTrue();
        n2.ready(Set.of());
        copy = snapshot.startCopy();
        rejoin = new OutdatedCopyRejoin(copy.monitor, copy, skippedTerms::add);
    }

    @Test
    void oneConfirmationIsEnoughAlthoughTheMembersKeepReportingTheCopy() throws IOException {
        network.founder("n3", "real");
        assertThat(check(THREE)).contains("outdated copy", OFFER);

        copy.refused = Optional.empty();

        assertThat(check(THREE)).isEmpty();
        assertThat(n2.accepts(copy.stop().startCopy())).as("after a restart").isTrue();
    }

    @Test
    void halfOfTheMembersAreTooFewAndTheCopySkipsTheHighestOfTheirTerms() throws IOException {
        Set<String> four = Set.of("n1", "n2", "n3", "n4");
        network.founder("n3", "real").ready(Set.of()).identity.onCommitted(new CommittedRange(5, 21, 25, true));
        network.founder("n4", "real");
        assertThat(check(four)).contains(OFFER);

        copy.refused = Optional.empty();

        assertThat(check(four)).isEmpty();
        assertThat(skippedTerms).containsExactly(5L);
    }

    @Test
    void aForeignNodeDoesNotRespondInPlaceOfAMember() throws IOException {
        network.founder("n3", "other");

        assertThatClearingChangesNothing();
    }

    @Test
    void aCopyDoesNotRejoinBeforeAnyMemberHasOpenedItsLog() throws IOException {
        n2 = n2.stop().startCopy();
        network.founder("n3", "real");

        assertThatClearingChangesNothing();
    }

    @Test
    void aCopyNeverTakesThePlaceOfTheMembersReplacement() throws IOException {
        assertThat(check(THREE)).contains("outdated copy");
        n2.identity.onConfiguration(List.of(VoterId.parse("n1@40-abc")));
        network.founder("n3", "real");

        assertThatClearingChangesNothing();
    }

    private void assertThatClearingChangesNothing() throws IOException {
        assertThat(check(THREE)).contains("outdated copy").doesNotContain(OFFER);

        copy.refused = Optional.empty();

        assertThat(check(THREE)).isNotEmpty();
        assertThat(n2.accepts(copy)).isFalse();
        assertThat(skippedTerms).isEmpty();
    }

    /** Returns the refusal after a new response from every node. */
    private String check(Set<String> voters) throws IOException {
        for (int poll = 0; poll < 4; poll++) {
            copy.monitor.poll(network.addresses());
        }
        return rejoin.findRefusal(voters).map(Refusal::message).orElse("");
    }
}
