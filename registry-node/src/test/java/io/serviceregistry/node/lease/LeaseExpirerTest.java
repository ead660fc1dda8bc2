package io.serviceregistry.node.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.WriteFixtures;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class LeaseExpirerTest {
    private static final long STEP_MILLIS = LeaseExpiryIndex.SLOT_MILLIS;
    private static final long TTL = 20 * STEP_MILLIS; // above the minimum TTL of one second

    private final ManualReplicator log = new ManualReplicator();
    private final LeaseExpirer expirer = new LeaseExpirer();
    private long nowMillis;

    LeaseExpirerTest() {
        ChangeFeed feed = new ChangeFeed(log.views()::current);
        feed.subscribe(expirer, Runnable::run);
        log.listen(changes -> feed.publish(List.of(changes)));
        ClusterSettings noHoldsNoGrace = new ClusterSettings(0, 600_000, 1_000, 10_000, 10_000, 100, 5, 600_000);
        log.apply(0, new AdoptSettings(noHoldsNoGrace), new BeginTerm(1));
    }

    @Test
    void expiresAnUnrenewedLeaseAndThenRemovesIt() {
        startTerm();
        register("i-1", 2 * TTL);

        assertThat(runUntilNoLeaseIsLeft()).containsExactly("lapsed at " + TTL, "removed at " + 3 * TTL);
        stepUntil(nowMillis + LeaseExpirer.RETRY_MILLIS + STEP_MILLIS);
        assertThat(expirer.scheduledChecks()).as("ended leases leave the index").isZero();
    }

    @Test
    void rechecksARenewedLeaseAtItsNewDeadline() {
        startTerm();
        register("i-1", 0);
        stepUntil(TTL - STEP_MILLIS);
        apply(new RenewLeases(new long[] {1}));
        stepUntil(TTL + 8 * STEP_MILLIS);
        assertThat(leases()).isEqualTo(1);

        assertThat(runUntilNoLeaseIsLeft()).containsExactly("removed at " + (2 * TTL - STEP_MILLIS));
    }

    @Test
    void includesTheObservedRenewalCountInTheExpiry() {
        startTerm();
        register("i-1", 0);
        apply(new RenewLeases(new long[] {1}));
        apply(new RenewLeases(new long[] {1}));
        nowMillis = TTL;

        assertThat(due()).containsExactly(new ExpireLeases(1, List.of(new LeaseExpiryCandidate(1, 2))));
    }

    @Test
    void spreadsTheExpiryOfManySessionsOverSeveralEntries() {
        apply(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
        startTerm();
        for (int i = 0; i <= LeaseExpirer.MAX_SESSIONS_PER_ENTRY; i++) {
            apply(new OpenSession(SessionSpec.of(new QualifiedName("default", "s"), TTL)));
        }
        nowMillis = TTL;

        assertThat(((ExpireLeases) due().get(0)).leases()).hasSize(LeaseExpirer.MAX_SESSIONS_PER_ENTRY);
        assertThat(expirer.hasMore()).isTrue();
        assertThat(((ExpireLeases) due().get(0)).leases()).hasSize(1);
    }

    @Test
    void anEntryEndsFewerSessionsIfTheyHaveManyKeys() {
        apply(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
        startTerm();
        for (int session = 1; session <= LeaseExpirer.MAX_SESSIONS_PER_ENTRY; session++) {
            apply(new OpenSession(SessionSpec.of(new QualifiedName("default", "s"), TTL)));
            List<KeyOperation> puts = new ArrayList<>();
            for (int key = 0; key < LeaseExpirer.KEYS_PER_SESSION; key++) {
                puts.add(KeyOperation.of(KeyOperation.Type.PUT, session + "/" + key, session));
            }
            apply(new KeyTransaction("default", puts));
        }
        nowMillis = TTL;

        assertThat(((ExpireLeases) due().get(0)).leases()).hasSize(LeaseExpirer.MAX_SESSIONS_PER_ENTRY / 2);
    }

    @Test
    void proposesAnUnappliedExpiryAgainAfterASecond() {
        startTerm();
        register("i-1", 0);
        nowMillis = TTL;
        assertThat(due()).hasSize(1);
        assertThat(due()).isEmpty();

        nowMillis += LeaseExpirer.RETRY_MILLIS + STEP_MILLIS;

        assertThat(due()).hasSize(1);
    }

    @Test
    void indexesLeasesFromBeforeItsTerm() {
        register("i-1", 0);
        startTerm();

        assertThat(runUntilNoLeaseIsLeft()).containsExactly("removed at " + TTL);
    }

    @Test
    void aReelectedLeaderChecksEachLeaseOnce() {
        startTerm();
        register("indexed", 0);
        due();
        register("queued", 0);

        startTerm();
        due();

        assertThat(expirer.scheduledChecks()).isEqualTo(2);
    }

    @Test
    void indexesMissedLeasesWhenTheFeedIsReset() {
        LeaseExpirer unsubscribed = new LeaseExpirer();
        unsubscribed.beginTerm(1, log.views()::current);
        register("i-1", 0);

        unsubscribed.onReset(log.views().current());

        assertThat(unsubscribed.dueCommands(log.views().current(), TTL)).hasSize(1);
    }

    @Test
    void missesNoLeaseGrantedWhileTheTermStarts() {
        CatalogView before = log.views().current();
        // One lease is granted just before the expirer gets its first view, and one just after.
        expirer.beginTerm(1, () -> {
            register("i-1", 0);
            return log.views().current();
        });
        register("i-2", 0);
        // The proposer thread still has the older view, although the changes have already been reported.
        nowMillis = STEP_MILLIS;
        assertThat(expirer.dueCommands(before, nowMillis)).isEmpty();

        runUntilNoLeaseIsLeft();

        assertThat(leases()).isZero();
    }

    @Test
    void ignoresLeasesWithoutTtl() {
        startTerm();
        apply(WriteFixtures.register("i-1", InstanceSpec.NO_TTL, 0));
        due();

        assertThat(expirer.scheduledChecks()).isZero();
    }

    @Test
    void aRevivedLeaseExpiresAgainOnTimeDespiteALongRemovalDelay() {
        startTerm();
        register("i-1", 1_000 * TTL);
        stepUntil(3 * TTL);
        assertThat(lapsed()).isEqualTo(1);
        apply(new RenewLeases(new long[] {1}));
        assertThat(lapsed()).isZero();

        stepUntil(4 * TTL + STEP_MILLIS);

        assertThat(lapsed()).isEqualTo(1);
    }

    @Test
    void repeatedRevivalDoesNotGrowTheIndex() {
        startTerm();
        register("i-1", InstanceSpec.NEVER_REMOVE);
        for (int i = 1; i <= 50; i++) {
            stepUntil(2 * i * TTL);
            assertThat(lapsed()).isEqualTo(1);
            apply(new RenewLeases(new long[] {1}));
        }

        assertThat(expirer.scheduledChecks()).isEqualTo(1);
    }

    @Test
    void dropsReplacedAndDeregisteredLeasesWithinATtl() {
        startTerm();
        for (int i = 0; i < 100; i++) {
            register("i-1", 0); // each registration replaces the previous lease
        }
        apply(new DeregisterInstance(InstanceKey.of("default", "pay", "i-1"), 0));
        stepUntil(nowMillis + TTL + STEP_MILLIS);

        assertThat(expirer.scheduledChecks()).isZero();
    }

    @Test
    void indexesNothingOnAFollower() {
        startTerm();
        register("i-1", 0);
        due();

        expirer.endTerm();
        register("i-2", 0);
        expirer.onReset(log.views().current());

        assertThat(due()).isEmpty();
        assertThat(expirer.scheduledChecks()).isZero();
        startTerm();
        runUntilNoLeaseIsLeft();
        assertThat(leases()).isZero();
    }

    @Test
    void splitsAMassExpiryIntoBoundedCommands() {
        startTerm();
        for (int i = 0; i < 2_500; i++) {
            log.apply(0, WriteFixtures.register("i-" + i, TTL, 0));
        }
        nowMillis = TTL;

        for (int size : new int[] {1_000, 1_000, 500}) {
            assertThat(due())
                    .singleElement()
                    .satisfies(command ->
                            assertThat(((ExpireLeases) command).leases()).hasSize(size));
            assertThat(expirer.hasMore()).isEqualTo(size == 1_000);
        }
        assertThat(due()).isEmpty();
    }

    @Test
    void hasNoBacklogAfterLosingLeadership() {
        startTerm();
        for (int i = 0; i < 1_500; i++) {
            log.apply(0, WriteFixtures.register("i-" + i, TTL, 0));
        }
        nowMillis = TTL;
        due();
        assertThat(expirer.hasMore()).isTrue();

        expirer.endTerm();

        assertThat(expirer.hasMore()).isFalse();
    }

    @Nested
    class UnderSelfPreservation {
        @Test
        void removesExpiredInstancesWithinATtlOfTheRelease() {
            apply(new AdoptSettings(new ClusterSettings(0, 600_000, 1_000, 1_000, 1_000, 50, 5, 600_000)));
            startTerm();
            for (int i = 0; i < 6; i++) {
                register("i-" + i, STEP_MILLIS);
            }
            stepUntil(5 * TTL);
            assertThat(lapsed()).as("held").isEqualTo(6);

            apply(new ReleaseHold(new ServiceKey("default", "pay")));
            stepUntil(6 * TTL + 2 * STEP_MILLIS);

            assertThat(leases()).isZero();
        }

        @Test
        void proposesNoRemovalUntilItHasEnded() {
            long hold = 2 * LeaseExpirer.PRESERVED_POLL_MILLIS;
            apply(new AdoptSettings(new ClusterSettings(0, 600_000, 1_000, 1_000, 1_000, 50, 5, hold)));
            startTerm();
            for (int i = 0; i < 6; i++) {
                register("i-" + i, STEP_MILLIS);
            }
            stepUntil(TTL);
            assertThat(lapsed()).isEqualTo(6);

            while (nowMillis < 2 * hold) {
                nowMillis += STEP_MILLIS;
                log.apply(nowMillis);
                assertThat(due()).isEmpty();
            }
        }

        @Test
        void removesExpiredInstancesRightAfterTheMaximumDuration() {
            long hold = 9 * LeaseExpirer.PRESERVED_POLL_MILLIS / 2;
            apply(new AdoptSettings(new ClusterSettings(0, 600_000, 1_000, 1_000, 1_000, 50, 5, hold)));
            startTerm();
            for (int i = 0; i < 6; i++) {
                apply(WriteFixtures.register("i-" + i, 100 * TTL, STEP_MILLIS));
            }
            stepUntil(100 * TTL + hold);
            assertThat(lapsed()).as("held").isEqualTo(6);

            stepUntil(100 * TTL + hold + OverrideAndGrantExpirer.POLL_MILLIS);
            apply(new EndDue(1));
            stepUntil(100 * TTL + hold + LeaseExpirer.PRESERVATION_SLACK_MILLIS + 2 * STEP_MILLIS);

            assertThat(leases()).isZero();
        }

        @Test
        void removesExpiredInstancesSoonAfterTheReleaseDespiteALongTtl() {
            apply(new AdoptSettings(new ClusterSettings(0, 600_000, 1_000, 1_000, 1_000, 50, 5, 600_000)));
            startTerm();
            for (int i = 0; i < 6; i++) {
                apply(WriteFixtures.register("i-" + i, 100 * TTL, STEP_MILLIS));
            }
            stepUntil(101 * TTL);
            assertThat(lapsed()).as("held").isEqualTo(6);

            apply(new ReleaseHold(new ServiceKey("default", "pay")));
            stepUntil(101 * TTL + LeaseExpirer.PRESERVED_POLL_MILLIS + 2 * STEP_MILLIS);

            assertThat(leases()).isZero();
        }
    }

    @Test
    void anIncrementalIndexProposesTheSameAsARebuiltOne() {
        for (int seed = 1; seed <= 20; seed++) {
            new LeaseExpirerTest().compareWithRebuiltIndex(new SplittableRandom(seed), "seed " + seed);
        }
    }

    private void compareWithRebuiltIndex(SplittableRandom random, String seed) {
        startTerm();
        long[] removals = {0, 20 * STEP_MILLIS, 200 * STEP_MILLIS, InstanceSpec.NEVER_REMOVE};
        long leaseIds = 0;
        for (int step = 0; step < 600; step++) {
            nowMillis += STEP_MILLIS;
            for (int i = random.nextInt(4); i > 0; i--) {
                String instance = "i-" + random.nextInt(10);
                if (random.nextInt(8) == 0) {
                    leaseIds++;
                    long ttl = STEP_MILLIS * (16 + random.nextInt(40));
                    apply(WriteFixtures.register(instance, ttl, removals[random.nextInt(removals.length)]));
                } else if (random.nextInt(12) == 0) {
                    apply(new DeregisterInstance(InstanceKey.of("default", "pay", instance), 0));
                } else {
                    apply(new RenewLeases(new long[] {Math.max(1, leaseIds - random.nextInt(12))}));
                }
            }
            LeaseExpirer rebuilt = new LeaseExpirer();
            rebuilt.beginTerm(1, log.views()::current);
            List<Command> due = due();
            assertThat(refs(due))
                    .as("%s, step %d", seed, step)
                    .isEqualTo(refs(rebuilt.dueCommands(log.views().current(), nowMillis)));
            due.forEach(this::apply);
            assertThat(expirer.scheduledChecks()).as("%s, step %d", seed, step).isLessThan(200);
        }
    }

    private static TreeSet<String> refs(List<Command> commands) {
        TreeSet<String> refs = new TreeSet<>();
        commands.forEach(command -> ((ExpireLeases) command).leases().forEach(lease -> refs.add(lease.toString())));
        return refs;
    }

    private void startTerm() {
        expirer.beginTerm(1, log.views()::current);
    }

    private void register(String instanceId, long removeAfterMillis) {
        apply(WriteFixtures.register(instanceId, TTL, removeAfterMillis));
    }

    private void apply(Command command) {
        log.apply(nowMillis, command);
    }

    private List<Command> due() {
        return expirer.dueCommands(log.views().current(), nowMillis);
    }

    /** Runs the leader until no lease is left, and returns the expiries and removals with their times. */
    private List<String> runUntilNoLeaseIsLeft() {
        List<String> events = new ArrayList<>();
        while (leases() > 0 && nowMillis < 100 * TTL) {
            long leasesBefore = leases();
            long lapsedBefore = lapsed();
            step();
            if (leases() < leasesBefore) {
                events.add("removed at " + nowMillis);
            } else if (lapsed() > lapsedBefore) {
                events.add("lapsed at " + nowMillis);
            }
        }
        step();
        return events;
    }

    private void stepUntil(long untilMillis) {
        while (nowMillis < untilMillis) {
            step();
        }
    }

    private void step() {
        nowMillis += STEP_MILLIS;
        log.apply(nowMillis);
        due().forEach(this::apply);
    }

    private long leases() {
        return log.views().current().image().leases().size();
    }

    private long lapsed() {
        return log.views().current().image().services().values().stream()
                .mapToLong(service -> service.lapsed())
                .sum();
    }
}
