package io.serviceregistry.node.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the leader, n1, collects state digests. */
class ConsistencyCheckerTest {
    private static final Duration TICK = Duration.ofMillis(50);

    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final ManualPeers peers = new ManualPeers();
    private final DigestHistory history = new DigestHistory(10);
    private final RegistryState state = new RegistryState(StateImage.empty());
    private final ConsistencyChecker checker = new ConsistencyChecker(history, consensus, peers, clock);
    private long index;

    @BeforeEach
    void lead() {
        consensus.becomeLeader(4);
        checker.beginTerm(4, this::view);
    }

    @Test
    void collectsTheLatestDigestFromEveryVoterAndProposesThem() {
        applyUpTo(25);
        assertThat(due()).isEmpty();
        assertThat(peers.digests()).extracting(ManualPeers.PeerRequest::nodeId).containsExactly("n2", "n3");
        assertThat(peers.digests()).extracting(ManualPeers.PeerRequest::payload).containsOnly(20L);

        respond(0, 7L);
        respond(1, own());
        assertThat(due()).containsExactly(comparison(20, own(), 7L, own()));
        assertThat(due()).isEmpty();
    }

    @Test
    void doesNotWaitForAResponseThatCannotChangeTheOutcome() {
        applyUpTo(25);
        due();
        respond(0, own());
        assertThat(due()).as("two agree, and the third may differ").isEmpty();
        respondNotApplied(1);
        advance(TICK);
        due();
        respond(2, 7L);
        assertThat(due()).hasSize(1);
    }

    @Test
    void reportsNoDigestForAnUnresponsiveNodeAfterASecond() {
        applyUpTo(25);
        due();
        respond(0, own());
        advance(Duration.ofMillis(950));
        assertThat(due()).isEmpty();
        advance(TICK);

        assertThat(due()).containsExactly(comparison(20, own(), own(), null));
    }

    @Test
    void waitsLongerForATieBreakingResponse() {
        applyUpTo(25);
        due();
        respond(0, 7L);
        advance(Duration.ofMillis(4_950));
        assertThat(due()).isEmpty();
        respondNotApplied(1);
        advance(TICK);

        assertThat(due()).containsExactly(comparison(20, own(), 7L, null));
    }

    @Test
    void retriesAVoterThatHasNotAppliedTheIndexYet() {
        applyUpTo(25);
        due();
        respond(0, own());
        respondNotApplied(1);
        assertThat(due()).isEmpty();
        assertThat(peers.digests()).hasSize(2);
        advance(TICK);
        due();
        respond(2, own());

        assertThat(due()).containsExactly(comparison(20, own(), own(), own()));
    }

    @Test
    void comparesAnIndexOnceAndAtMostTwiceASecond() {
        applyUpTo(25);
        due();
        respond(0, own());
        respond(1, own());
        due();
        advance(Duration.ofSeconds(5));
        assertThat(due()).isEmpty();
        assertThat(peers.digests()).hasSize(2);

        applyUpTo(30);
        due();
        assertThat(peers.digests()).hasSize(4);
        respond(2, history.at(30).orElseThrow());
        respond(3, history.at(30).orElseThrow());
        assertThat(due()).hasSize(1);
        applyUpTo(40);
        due();
        assertThat(peers.digests()).as("too soon").hasSize(4);
        advance(Duration.ofMillis(500));
        due();
        assertThat(peers.digests()).hasSize(6);
    }

    @Test
    void doesNotCompareWhileTheMembershipChanges() {
        consensus.startMembershipChange();
        applyUpTo(25);

        assertThat(due()).isEmpty();
        assertThat(peers.digests()).isEmpty();
    }

    @Test
    void runsEvenIfThisNodeHasDiverged() {
        assertThat(checker.runsWhenDiverged()).isTrue();
    }

    @Test
    void completesImmediatelyInASingleNodeCluster() {
        ConsistencyChecker alone =
                new ConsistencyChecker(history, new ManualConsensus("n1", "n1").becomeLeader(4), peers, clock);
        alone.beginTerm(4, this::view);
        applyUpTo(20);

        assertThat(alone.dueCommands(view(), 0))
                .containsExactly(new CompareStates(4, 20, List.of(new DigestReport("n1", own()))));
    }

    private List<Command> due() {
        return checker.dueCommands(view(), 0);
    }

    private CatalogView view() {
        return new CatalogView(state.image());
    }

    private void advance(Duration time) {
        clock.advance(time);
    }

    private void respond(int request, long digest) {
        peers.digests().get(request).response().complete(OptionalLong.of(digest));
    }

    private void respondNotApplied(int request) {
        peers.digests().get(request).response().complete(OptionalLong.empty());
    }

    private long own() {
        return history.at(20).orElseThrow();
    }

    private static CompareStates comparison(long at, long n1, @Nullable Long n2, @Nullable Long n3) {
        return new CompareStates(
                4, at, List.of(new DigestReport("n1", n1), new DigestReport("n2", n2), new DigestReport("n3", n3)));
    }

    private void applyUpTo(long last) {
        while (index < last) {
            index++;
            state.beginEntry(new LogEntryHeader(1, index, 1, index));
            state.apply(LoggedCommand.internal(new io.serviceregistry.node.core.command.Barrier()));
            history.record(state.image());
        }
    }
}
