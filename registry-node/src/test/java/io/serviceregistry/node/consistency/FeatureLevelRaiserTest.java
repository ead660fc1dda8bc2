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
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the leader raises the feature level. The leader is n1, and supports one level more than the lowest that is served. */
class FeatureLevelRaiserTest {
    private static final int TERM = 4;
    private static final int FLOOR = FeatureLevel.OLDEST_SERVED;
    private static final int NEXT = FLOOR + 1;

    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final SortedMap<String, CompletableFuture<FeatureLevelSupport>> requests = new TreeMap<>();
    private final RegistryState state = new RegistryState(StateImage.empty());
    private int replicaLevel = Integer.MAX_VALUE;
    private final List<CompletableFuture<Void>> backups = new ArrayList<>();
    private final FeatureLevelRaiser raiser = raiser(() -> new FeatureLevelSupport(NEXT, false));

    @BeforeEach
    void lead() {
        consensus.becomeLeader(TERM);
        raiser.beginTerm(TERM, this::view);
    }

    @Test
    void raisesToTheHighestLevelThatEveryVoterSupports() {
        assertThat(due()).isEmpty();
        respond("n2", NEXT + 2);
        assertThat(due()).isEmpty();
        respond("n3", FLOOR);
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, FLOOR));
    }

    @Test
    void raisesNoFurtherThanTheReplicasAllow() {
        replicaLevel = FLOOR;
        due();
        respond("n2", NEXT);
        respond("n3", NEXT);
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, FLOOR));
    }

    @Test
    void queriesAllVotersAgainIfOneDoesNotRespond() {
        reachLevel(FLOOR);
        clock.advance(Duration.ofNanos(FeatureLevelRaiser.MAX_BOOTSTRAP_WAIT_NANOS));
        due();
        respond("n2", NEXT);
        requests("n3").completeExceptionally(new IllegalStateException("silent"));
        assertThat(due()).isEmpty();
        requests.clear();
        assertThat(due()).isEmpty();
        assertThat(requests).isEmpty();
        clock.advance(Duration.ofNanos(FeatureLevelRaiser.POLL_NANOS));
        due();
        assertThat(requests).containsOnlyKeys("n2", "n3");
        respond("n2", NEXT);
        respond("n3", NEXT);
        backups.get(0).complete(null);
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, NEXT));
    }

    @Test
    void doesNotRaiseIfTheMembershipChangesDuringARound() {
        due();
        respond("n2", NEXT);
        respond("n3", NEXT);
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
        reachLevel(NEXT);
        assertThat(due()).isEmpty();
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.FIRST + 1, FLOOR - 1})
    void olderDataRisesToTheLowestServedLevelWithoutTheOtherVoters(int level) {
        reachLevel(level);
        replicaLevel = level;
        consensus.startMembershipChange();
        FeatureLevelRaiser holding = raiser(() -> new FeatureLevelSupport(NEXT, true));
        holding.beginTerm(TERM, this::view);

        assertThat(holding.runsAlone(view())).isTrue();
        assertThat(holding.dueCommands(view(), 0)).containsExactly(new RaiseFeatureLevel(TERM, FLOOR));

        reachLevel(FLOOR);

        assertThat(holding.runsAlone(view())).isFalse();
        assertThat(holding.dueCommands(view(), 0)).isEmpty();
    }

    @Test
    void aNewClusterWaitsOnlyBrieflyForASilentVoterAndThenHasEveryFeature() {
        respond("n2", NEXT);
        requests("n3").completeExceptionally(new IllegalStateException("silent"));
        clock.advance(Duration.ofNanos(FeatureLevelRaiser.MAX_BOOTSTRAP_WAIT_NANOS - 1));
        due();
        assertThat(due()).isEmpty();
        assertThat(raiser.runsAlone(view())).isTrue();

        clock.advance(Duration.ofNanos(1));
        due();

        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, NEXT));
    }

    @Test
    void aNewClusterWithASilentVoterStillRespectsTheOthers() {
        respond("n2", FLOOR);
        requests("n3").completeExceptionally(new IllegalStateException("silent"));
        clock.advance(Duration.ofNanos(FeatureLevelRaiser.MAX_BOOTSTRAP_WAIT_NANOS));
        due();

        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, FLOOR));
    }

    @Test
    void aVoterCannotKeepANewClusterBelowTheLowestServedLevel() {
        due();
        respond("n2", NEXT);
        respond("n3", FLOOR - 1);

        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, FLOOR));
    }

    @Test
    void oneFollowerHoldsTheLevel() {
        reachLevel(FLOOR);
        due();
        respond("n2", NEXT);
        requests("n3").complete(new FeatureLevelSupport(NEXT, true));
        assertThat(due()).isEmpty();
    }

    @Test
    void anUpgradeIsFinalizedAfterADayAndABackup() {
        reachLevel(FLOOR);
        FeatureLevelRaiser holding =
                raiser(FeatureLevelSupport.holdingFor(FeatureLevelSupport.ROLLBACK_PERIOD, NEXT, clock));
        holding.beginTerm(TERM, this::view);
        clock.advance(Duration.ofHours(24).minusSeconds(1));
        assertThat(holding.dueCommands(view(), 0)).isEmpty();
        assertThat(requests).isEmpty();

        clock.advance(Duration.ofSeconds(1));
        holding.dueCommands(view(), 0);
        respond("n2", NEXT);
        respond("n3", NEXT);
        assertThat(holding.dueCommands(view(), 0)).isEmpty();
        backups.get(0).complete(null);

        assertThat(holding.dueCommands(view(), 0)).containsExactly(new RaiseFeatureLevel(TERM, NEXT));
    }

    @Test
    void aFailedBackupPostponesTheFinalization() {
        startBackup();
        backups.get(0).completeExceptionally(new IllegalStateException("full"));
        assertThat(due()).isEmpty();

        clock.advance(Duration.ofNanos(FeatureLevelRaiser.BACKUP_RETRY_NANOS - 1));
        due();
        assertThat(backups).hasSize(1);
        clock.advance(Duration.ofNanos(1));
        due();
        backups.get(1).complete(null);

        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, NEXT));
    }

    @Test
    void doesNotRaiseIfAVoterIsRolledBackDuringTheBackup() {
        startBackup();
        requests.remove("n3");
        respond("n3", FLOOR);
        backups.get(0).complete(null);

        assertThat(due()).isEmpty();
    }

    @Test
    void aNewClusterIsNotHeld() {
        due();
        respond("n2", NEXT);
        requests("n3").complete(new FeatureLevelSupport(NEXT, true));
        assertThat(due()).containsExactly(new RaiseFeatureLevel(TERM, NEXT));
    }

    private void reachLevel(int level) {
        state.beginEntry(new LogEntryHeader(TERM, state.image().scalars().logIndex() + 1, TERM, 0));
        state.apply(LoggedCommand.internal(new RaiseFeatureLevel(TERM, level)));
    }

    private void startBackup() {
        reachLevel(FLOOR);
        due();
        respond("n2", NEXT);
        respond("n3", NEXT);
    }

    private FeatureLevelRaiser raiser(Supplier<FeatureLevelSupport> own) {
        UpgradeBackup backup = level -> {
            backups.add(new CompletableFuture<>());
            return backups.get(backups.size() - 1);
        };
        return new FeatureLevelRaiser(
                own, consensus, (node, timeout) -> requests(node), level -> replicaLevel, backup, clock);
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
