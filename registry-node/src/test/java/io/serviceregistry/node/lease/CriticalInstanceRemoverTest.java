package io.serviceregistry.node.lease;

import static io.serviceregistry.node.core.catalog.CheckStatus.CRITICAL;
import static io.serviceregistry.node.core.catalog.CheckStatus.PASSING;
import static io.serviceregistry.node.testkit.Fixtures.report;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CriticalInstanceRemoverTest {
    private static final long AFTER_MILLIS = 10_000;
    private static final long GRACE_MILLIS = 5_000;
    private static final long TO_PASS_MILLIS = 2_500;
    private static final long MAX_HOLD_MILLIS = 20_000;
    private static final long TICK_MILLIS = 500;
    private static final String I0 = "shop/a-0";

    private final StateMachineDriver registry = StateMachineDriver.startedAt(
            FeatureLevel.PROBES,
            new ClusterSettings(GRACE_MILLIS, 600_000, 1_000, 1_000, 1_000, 50, 3, MAX_HOLD_MILLIS));
    private final CriticalInstanceRemover remover = new CriticalInstanceRemover();
    private int viewReads;

    @BeforeEach
    void lead() {
        beginTerm();
    }

    @Test
    void removesACriticalInstanceOnTimeAndRecordsTheReason() {
        register("a", 1, PASSING, AFTER_MILLIS);
        run(2 * AFTER_MILLIS);
        apply(report(I0, "ready", CRITICAL, ""));
        assertRemovedAfter(AFTER_MILLIS);
        assertThat(registry.image().history().lastEntry().getValue())
                .returns(ChangeReason.EXPIRED, ChangeHistoryRecord::reason)
                .returns("check ready was CRITICAL", ChangeHistoryRecord::detail);
    }

    @Test
    void readsNoInstanceUntilARemovalIsDue() {
        register("a", 1, CRITICAL, AFTER_MILLIS);
        register("b", 1, PASSING, AFTER_MILLIS);
        register("c", 1, CRITICAL, HealthCheck.NEVER_REMOVE);
        run(TICK_MILLIS);
        viewReads = 0;
        run(AFTER_MILLIS - 2 * TICK_MILLIS);
        assertThat(viewReads).isZero();
        run(AFTER_MILLIS);
        assertThat(registry.image().instances()).isEqualTo(2);
    }

    @Test
    void retainsAnInstanceThatPassesBeforeTheRemovalIsApplied() {
        register("a", 1, CRITICAL, AFTER_MILLIS);
        registry.advance(AFTER_MILLIS);
        Command decided = due().get(0);
        apply(report(I0, "ready", PASSING, ""));
        apply(decided);
        assertThat(registry.find(I0)).isNotNull();
    }

    @Test
    void proposesALostRemovalAgain() {
        register("a", 1, CRITICAL, AFTER_MILLIS);
        registry.advance(AFTER_MILLIS);
        assertThat(due()).hasSize(1);
        assertRemovedAfter(LeaseExpirer.RETRY_MILLIS);
    }

    @Test
    void reregistrationRestartsTheRemovalDelay() {
        register("a", 1, CRITICAL, AFTER_MILLIS);
        run(AFTER_MILLIS - TICK_MILLIS);
        register("a", 1, CRITICAL, AFTER_MILLIS);
        assertRemovedAfter(AFTER_MILLIS);
    }

    @Test
    void findsMissedInstancesWhenTheFeedIsReset() {
        registry.apply(registration("a", 0, CRITICAL, AFTER_MILLIS));

        remover.onReset(new CatalogView(registry.image()));

        assertRemovedAfter(AFTER_MILLIS);
    }

    @Test
    void aFollowerProposesNothingAndIgnoresChanges() {
        register("a", 1, CRITICAL, AFTER_MILLIS);

        remover.endTerm();

        run(2 * AFTER_MILLIS);
        assertThat(registry.find(I0)).isNotNull();
        assertThat(remover.accepts(
                        new ChangeSet(registry.revision(), registry.timeMillis(), List.<InstanceChange>of())))
                .isFalse();
    }

    @Test
    void deregisteredInstancesDoNotCountAsAMassFailure() {
        register("a", 3, CRITICAL, AFTER_MILLIS);
        run(TICK_MILLIS);

        apply(Fixtures.deregister("shop/a-2", UpdateInstance.ANY));

        assertRemovedAfter(AFTER_MILLIS - TICK_MILLIS);
    }

    @Test
    void aReelectedLeaderForgetsInstancesThatLeftMeanwhile() {
        register("a", 1, CRITICAL, AFTER_MILLIS);
        for (int i = 1; i <= 2; i++) {
            apply(registration("a", i, CRITICAL, 10 * AFTER_MILLIS));
        }
        run(TICK_MILLIS);
        registry.apply(Fixtures.deregister("shop/a-2", UpdateInstance.ANY));

        beginTerm();

        assertRemovedAfter(AFTER_MILLIS - TICK_MILLIS);
    }

    @Test
    void removesNothingUntilAllChangesOfAMassFailureAreIndexed() {
        ManualReplicator log = new ManualReplicator();
        log.apply(0, new RaiseFeatureLevel(1, FeatureLevel.PROBES));
        remover.beginTerm(1, log.views()::current);
        // Changes are indexed in the order of their keys, so the first tick sees only one critical instance.
        log.apply(0, registration("a", 0, CRITICAL, AFTER_MILLIS));
        for (int i = 1; i < RemoveCritical.MAX_LEASES; i++) {
            log.apply(0, registration("b", i, PASSING, AFTER_MILLIS));
        }
        for (int i = 0; i <= RemoveCritical.MAX_LEASES; i++) {
            log.apply(0, registration("c", i, CRITICAL, AFTER_MILLIS));
        }
        remover.onReset(log.views().current());

        for (int tick = 0; tick < 5; tick++) {
            assertThat(remover.dueCommands(log.views().current(), AFTER_MILLIS + TICK_MILLIS))
                    .isEmpty();
        }
        assertThat(remover.dueCommands(
                        log.views().current(), AFTER_MILLIS + ClusterSettings.DEFAULT.maxPreservationMillis()))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"2, 0, false", "3, 0, true", "3, 2, true", "3, 3, false"})
    void aMassFailureNeedsEnoughInstancesAndMoreThanHalfOfThem(int critical, int passing, boolean deferred) {
        register("a", critical + passing, PASSING, AFTER_MILLIS);
        run(AFTER_MILLIS);
        for (int i = 0; i < critical; i++) {
            apply(report("shop/a-" + i, "ready", CRITICAL, ""));
        }

        assertRemovedAfter(AFTER_MILLIS + (deferred ? MAX_HOLD_MILLIS : 0));
    }

    @Test
    void removesNoInstanceBeforeItsProbeCouldPass() {
        register("a", 1, CRITICAL, 1);
        assertRemovedAfter(TO_PASS_MILLIS);
    }

    @Test
    void aNewLeaderWaitsUntilTheProbeCouldPass() {
        register("a", 1, CRITICAL, AFTER_MILLIS);
        registry.advance(AFTER_MILLIS);
        Command staleRemoval = due().get(0);
        registry.electLeaderOnly();
        beginTerm();
        apply(staleRemoval);
        due().forEach(this::apply);
        apply(new BeginTerm(registry.term()));
        assertRemovedAfter(GRACE_MILLIS + TO_PASS_MILLIS);
    }

    @Test
    void defersRemovalInAMostlyCriticalZoneEvenWhileItRecovers() {
        register("a", 3, CRITICAL, AFTER_MILLIS);
        register("b", 4, PASSING, AFTER_MILLIS);
        apply(report("shop/b-0", "ready", CRITICAL, ""));
        register("c", 2, PASSING, AFTER_MILLIS);
        run(AFTER_MILLIS);
        assertThat(registry.find("shop/b-0")).isNull();
        apply(report("shop/a-1", "ready", PASSING, ""));
        apply(report(I0, "ready", CRITICAL, "another output"));
        assertRemovedAfter(MAX_HOLD_MILLIS);
    }

    @Test
    void removesNoInstanceDuringSelfPreservation() {
        register("a", 1, CRITICAL, AFTER_MILLIS);
        registry.registerMany("shop", 5, 1_000, 60_000);
        registry.advance(1_000);
        registry.expireAll();
        run(AFTER_MILLIS - 1_000);
        apply(new RemoveCritical(
                registry.term(), List.of(registry.instance(I0).instance().leaseId())));
        apply(new ReleaseHold(Fixtures.service("shop")));
        assertRemovedAfter(LeaseExpirer.PRESERVED_POLL_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({"10, 1, 1", "11, 1, 0", "11, 3, 0"})
    void repeatedElectionsPostponeARemovalOnlyUpToALimitFromLevel11(int level, int critical, int remaining) {
        apply(new RaiseFeatureLevel(registry.term(), level));
        register("a", critical, CRITICAL, AFTER_MILLIS);
        electRepeatedly(AFTER_MILLIS + 600_000);
        assertThat(registry.image().instances()).isEqualTo(critical);

        electRepeatedly(TO_PASS_MILLIS + MAX_HOLD_MILLIS);
        assertThat(registry.image().instances()).isEqualTo(remaining);
    }

    private void electRepeatedly(long millis) {
        for (long passed = 0; passed < millis; passed += GRACE_MILLIS) {
            registry.changeLeader();
            beginTerm();
            registry.advance(GRACE_MILLIS - TICK_MILLIS);
            run(TICK_MILLIS);
        }
    }

    private void assertRemovedAfter(long millis) {
        run(millis - TICK_MILLIS);
        assertThat(registry.find(I0)).isNotNull();
        run(TICK_MILLIS);
        assertThat(registry.find(I0)).isNull();
    }

    private void register(String zone, int count, CheckStatus status, long removeAfterMillis) {
        for (int i = 0; i < count; i++) {
            apply(registration(zone, i, status, removeAfterMillis));
        }
    }

    private static Command registration(String zone, int number, CheckStatus status, long removeAfterMillis) {
        HealthCheck check = Fixtures.probed("ready", status, Fixtures.probe("/"), removeAfterMillis);
        InstanceSpec spec = Fixtures.spec("shop/" + zone + '-' + number, InstanceSpec.NO_TTL, 0);
        return Fixtures.register(Fixtures.inZone(zone, spec).withChecks(List.of(check)));
    }

    private void beginTerm() {
        remover.beginTerm(registry.term(), () -> {
            viewReads++;
            return new CatalogView(registry.image());
        });
    }

    private void run(long millis) {
        for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
            registry.advance(TICK_MILLIS);
            due().forEach(this::apply);
        }
    }

    private List<Command> due() {
        return remover.dueCommands(new CatalogView(registry.image()), registry.timeMillis());
    }

    private void apply(Command command) {
        registry.apply(command);
        ChangeFeed feed = new ChangeFeed(() -> new CatalogView(registry.image()));
        feed.subscribe(remover, Runnable::run);
        feed.publish(List.of(new ChangeSet(registry.revision(), registry.timeMillis(), registry.lastChanges())));
    }
}
