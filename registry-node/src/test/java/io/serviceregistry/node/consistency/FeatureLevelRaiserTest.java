package io.serviceregistry.node.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the leader raises the feature level. The leader is n1, and supports levels up to 3. */
class FeatureLevelRaiserTest {
    private static final int TERM = 4;

    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final SortedMap<String, CompletableFuture<FeatureLevelSupport>> requests = new TreeMap<>();
    private final RegistryState state = new RegistryState(StateImage.empty());
    private int replicaLevel = Integer.MAX_VALUE;
    private final FeatureLevelRaiser raiser = new FeatureLevelRaiser(
            new FeatureLevelSupport(3, false),
            consensus,
            (node, timeout) -> requests(node),
            level -> replicaLevel,
            clock);

    @BeforeEach
    void lead() {
        consensus.becomeLeader(TERM);
        raiser.beginTerm(TERM, this::view);
    }

    @Test
    void raisesToTheHighestLevelThatEveryVoterSupports() {
        assertThat(due()).isEmpty();
        respond("n2", 5);
        assertThat(due()).isEmpty();
        respond("n3", 2);
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, 2));
    }

    @Test
    void raisesNoFurtherThanTheReplicasAllow() {
        replicaLevel = 2;
        due();
        respond("n2", 3);
        respond("n3", 3);
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, 2));
    }

    @Test
    void doesNotRaiseWhileAVoterSupportsOnlyTheFirstLevel() {
        due();
        respond("n2", 3);
        respond("n3", 1);
        assertThat(due()).isEmpty();
    }

    @Test
    void queriesAllVotersAgainIfOneDoesNotRespond() {
        due();
        respond("n2", 3);
        requests("n3").completeExceptionally(new IllegalStateException("silent"));
        assertThat(due()).isEmpty();
        requests.clear();
        assertThat(due()).isEmpty();
        assertThat(requests).isEmpty();
        clock.advance(Duration.ofNanos(FeatureLevelRaiser.POLL_NANOS));
        due();
        assertThat(requests).containsOnlyKeys("n2", "n3");
        respond("n2", 3);
        respond("n3", 3);
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, 3));
    }

    @Test
    void doesNotRaiseIfTheMembershipChangesDuringARound() {
        due();
        respond("n2", 3);
        respond("n3", 3);
        consensus.startMembershipChange();
        assertThat(due()).isEmpty();
    }

    @Test
    void sendsNoQueriesDuringAMembershipChange() {
        consensus.startMembershipChange();
        assertThat(due()).isEmpty();
        assertThat(requests).isEmpty();
    }

    @Test
    void sendsNoQueriesAtItsOwnHighestLevel() {
        reachLevel(3);
        assertThat(due()).isEmpty();
        assertThat(requests).isEmpty();
    }

    @Test
    void aNewClusterDelaysWritesOnlyBrieflyForAnUnresponsiveVoter() {
        FeatureLevelRaiser newest = newest();
        newest.dueCommands(view(), 0);
        assertThat(newest.delaysWrites(view())).isTrue();

        clock.advance(Duration.ofNanos(FeatureLevelRaiser.MAX_WRITE_DELAY_NANOS));

        assertThat(newest.delaysWrites(view())).isFalse();
    }

    @Test
    void aNewClusterWithAnOlderVoterDelaysNoWrites() {
        FeatureLevelRaiser newest = newest();
        newest.dueCommands(view(), 0);
        respond("n2", FeatureLevel.NEWEST);
        respond("n3", FeatureLevel.PROBES);
        newest.dueCommands(view(), 0);

        assertThat(newest.delaysWrites(view())).isFalse();
    }

    @Test
    void oneFollowerHoldsTheLevel() {
        reachLevel(2);
        due();
        respond("n2", 3);
        requests("n3").complete(new FeatureLevelSupport(3, true));
        assertThat(due()).isEmpty();
    }

    @Test
    void aLeaderThatHoldsTheLevelSendsNoQueries() {
        reachLevel(2);
        FeatureLevelRaiser holding = new FeatureLevelRaiser(
                new FeatureLevelSupport(3, true),
                consensus,
                (node, timeout) -> requests(node),
                level -> replicaLevel,
                clock);
        holding.beginTerm(TERM, this::view);
        assertThat(holding.dueCommands(view(), 0)).isEmpty();
        assertThat(requests).isEmpty();
    }

    @Test
    void aNewClusterIsNotHeld() {
        due();
        respond("n2", 3);
        requests("n3").complete(new FeatureLevelSupport(3, true));
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, 3));
    }

    private void reachLevel(int level) {
        state.beginEntry(new LogEntryHeader(TERM, 1, TERM, 0));
        state.apply(LoggedCommand.internal(new RaiseFeatureLevel(TERM, level)));
    }

    private FeatureLevelRaiser newest() {
        FeatureLevelRaiser newest = new FeatureLevelRaiser(
                new FeatureLevelSupport(FeatureLevel.NEWEST, false),
                consensus,
                (node, timeout) -> requests(node),
                level -> replicaLevel,
                clock);
        newest.beginTerm(TERM, this::view);
        return newest;
    }

    private List<Command> due() {
        return raiser.dueCommands(view(), 0);
    }

    private CatalogView view() {
        return new CatalogView(state.image());
    }

    private CompletableFuture<FeatureLevelSupport> requests(String node) {
        return requests.computeIfAbsent(node, id -> new CompletableFuture<>());
    }

    private void respond(String node, int level) {
        requests(node).complete(new FeatureLevelSupport(level, false));
    }
}
