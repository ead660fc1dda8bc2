package io.serviceregistry.node.core.catalog.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.WeightOverride.Share;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Shares and conditional drains while self-preservation retains instances. Each version runs in a zone of the same name. */
class TrafficAfterZoneLossTest {
    private static final CommandOutcome LAST_INSTANCE =
            new CommandOutcome.Rejected(RejectionReason.LAST_HEALTHY_INSTANCE, 1);

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private final List<LeaseExpiryCandidate> blue = start("blue", 4);
    private final List<LeaseExpiryCandidate> green = start("green", 6);
    private final List<LeaseExpiryCandidate> both =
            Stream.concat(blue.stream(), green.stream()).toList();

    @Test
    void theOldVersionServesUntilTheOneWithAllCallsRenewsAgain() {
        raise(FeatureLevel.NEWEST);
        share("green", Share.ALL);
        lose(green);
        assertThat(offered()).containsExactly("blue", "green");

        registry.restart();
        registry.renew(green.get(0));
        assertThat(offered()).containsExactly("green");
    }

    @Test
    void aNewShareOfAllCallsForExpiredInstancesDrainsNothing() {
        raise(FeatureLevel.NEWEST);
        lose(green);

        assertThat(share("green", Share.ALL)).isEqualTo(CommandOutcome.DONE);
        assertThat(offered()).contains("blue");
    }

    @Test
    void theUpgradeEndsADrainThatOnlyExpiredInstancesJustified() {
        raise(FeatureLevel.TRAFFIC_CONTROL);
        share("green", Share.ALL);
        lose(green);
        assertThat(offered()).containsExactly("green");

        registry.restart();
        raise(FeatureLevel.LIVE_INSTANCES_FIRST);
        assertThat(offered()).containsExactly("blue", "green");
    }

    @Test
    void aConditionalCommandLeavesTheLastLiveInstances() {
        raise(FeatureLevel.NEWEST);
        lose(green);

        assertThat(drain("blue")).isEqualTo(LAST_INSTANCE);
        assertThat(share("blue", 0)).isEqualTo(LAST_INSTANCE);
        assertThat(drain("green")).isEqualTo(CommandOutcome.DONE);
        assertThat(offered()).containsExactly("blue");
    }

    @Test
    void theLowerLevelStillAcceptsThatDrain() {
        raise(FeatureLevel.TRAFFIC_CONTROL);
        lose(green);

        assertThat(drain("blue")).isEqualTo(CommandOutcome.DONE);
    }

    @Test
    void aConditionalCommandDoesNotEmptyAPartitionedService() {
        raise(FeatureLevel.NEWEST);
        lose(both);

        assertThat(drain("blue")).isEqualTo(CommandOutcome.DONE);
        assertThat(drain("green")).isEqualTo(LAST_INSTANCE);
    }

    @Test
    void aDrainAndAShareOfNoCallsStayInForce() {
        raise(FeatureLevel.NEWEST);
        start("red", 1);
        share("green", Share.ALL);
        share("red", 0);
        drain("blue");
        lose(green);

        assertThat(offered()).containsExactly("green");
    }

    @Test
    void aFallbackHidesNeitherAnExpiryNorARecovery() {
        raise(FeatureLevel.NEWEST);
        share("green", Share.ALL);
        lose(both);
        assertThat(registry.lastChanges()).extracting(InstanceChange::reason).containsOnly(ChangeReason.LAPSED);

        registry.renew(both.toArray(LeaseExpiryCandidate[]::new));
        assertThat(registry.lastChanges()).extracting(InstanceChange::reason).containsOnly(ChangeReason.RECOVERED);
    }

    private List<LeaseExpiryCandidate> start(String version, int count) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        Fixtures.spec("web/" + version + '-' + i).withMetadata(Fixtures.metadata("version", version)))
                .map(spec -> registry.register(Fixtures.register(Fixtures.inZone(version, spec))))
                .toList();
    }

    private void raise(int level) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
    }

    private void lose(List<LeaseExpiryCandidate> leases) {
        registry.advance(Fixtures.TTL_MILLIS);
        registry.expire(leases);
        assertThat(registry.holds("web")).isTrue();
    }

    private CommandOutcome share(String version, int basisPoints) {
        WeightScope scope = new WeightScope(Fixtures.service("web"), "", "version=" + version);
        return registry.apply(new ShiftTraffic(scope, 0, new Share(basisPoints, 1), null, "", null, true));
    }

    private CommandOutcome drain(String zone) {
        return registry.apply(
                new SetOverride(Fixtures.zone(zone), DeclaredInstanceStatus.DRAINING, "", "", 0, List.of(), true));
    }

    private List<String> offered() {
        return registry.healthy("web").stream()
                .map(id -> id.substring(0, id.indexOf('-')))
                .distinct()
                .toList();
    }
}
