package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.REMOVE_AFTER_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.inZone;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a zone with three services that have the default TTL, and two that have a much longer one. */
class MixedTtlPartitionTest {
    private static final long SHORT_TTL = 15_000;
    private static final long LONG_TTL = 180_000;

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private final LeaseExpiryCandidate[] orders = registerIn("zone-a", "orders", 3, SHORT_TTL);
    private final LeaseExpiryCandidate[] payments = registerIn("zone-a", "payments", 5, SHORT_TTL);
    private final LeaseExpiryCandidate[] users = registerIn("zone-a", "users", 2, SHORT_TTL);
    private final LeaseExpiryCandidate[] billing = registerIn("zone-a", "billing", 12, LONG_TTL);
    private final LeaseExpiryCandidate[] reports = registerIn("zone-a", "reports", 2, LONG_TTL);
    private final LeaseExpiryCandidate[] elsewhere = registerIn("zone-b", "web", 40, SHORT_TTL);

    @Test
    void aPartitionIsDetectedWhenTheShortLeasesExpire() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS);

        runFor(SHORT_TTL);
        assertThat(registry.image().preserved().keySet())
                .containsExactly(service("orders"), service("payments"), service("users"));
        assertThat(registry.healthy("orders")).hasSize(3);

        registry.restart();
        runFor(LONG_TTL + REMOVE_AFTER_MILLIS);
        assertThat(registry.image().preserved()).hasSize(5);
        assertThat(registry.image().instances()).isEqualTo(24 + 40);
    }

    @Test
    void theLevelOfTheLastReleaseKeepsItsRule() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS - 1);

        runFor(SHORT_TTL);

        assertThat(registry.image().preserved()).isEmpty();
    }

    @Test
    void oneSurvivorDoesNotHideThePartition() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS);

        runFor(SHORT_TTL, billing[0]);

        assertThat(registry.image().preserved()).hasSize(3);
    }

    @Test
    void renewalsFromBeforeThePartitionAreNoEvidence() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS);
        runFor(SHORT_TTL / 3, billing);

        runFor(2 * SHORT_TTL / 3);

        assertThat(registry.image().preserved()).hasSize(3);
    }

    @Test
    void nothingIsPreservedIfMoreLeasesAreRenewed() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS);

        runFor(SHORT_TTL, billing[0], reports[0]);

        assertThat(registry.image().preserved()).isEmpty();
    }

    @Test
    void steadyTurnoverIsNoPartition() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS);
        registerIn("zone-c", "archive", 20, LONG_TTL);

        for (int job = 0; job < 60; job++) {
            registerIn("zone-c", "job-" + job, 1, SHORT_TTL);
            runFor(1_000, billing);
        }

        assertThat(registry.image().preserved()).isEmpty();
    }

    @Test
    void theCrashOfOneServiceIsNoPartitionEvenIfNoOtherLeaseIsRenewed() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS);
        runFor(SHORT_TTL / 3, orders[0], orders[1], orders[2], users[0], users[1]);

        runFor(2 * SHORT_TTL / 3);

        assertThat(registry.healthy("payments")).isEmpty();
        assertThat(registry.image().expiries()).hasSize(payments.length);
        assertThat(registry.image().preserved()).isEmpty();
    }

    @Test
    void anEarlierLossOfAnotherServiceDoesNotTurnACrashIntoAPartition() {
        raiseTo(FeatureLevel.MIXED_TTL_PARTITIONS);
        registerIn("zone-c", "archive", 3, LONG_TTL);
        registry.register(register(inZone("zone-c", spec("archive/lost", SHORT_TTL - 1_000, REMOVE_AFTER_MILLIS))));
        registerIn("zone-c", "crashed", 5, SHORT_TTL);

        runFor(SHORT_TTL, billing);

        assertThat(registry.healthy("crashed")).isEmpty();
        assertThat(registry.image().preserved()).isEmpty();
    }

    private void raiseTo(int level) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
    }

    private LeaseExpiryCandidate[] registerIn(String zone, String service, int count, long ttlMillis) {
        return IntStream.range(0, count)
                .mapToObj(i -> registry.register(
                        register(inZone(zone, spec(service + "/i-" + i, ttlMillis, REMOVE_AFTER_MILLIS)))))
                .toArray(LeaseExpiryCandidate[]::new);
    }

    /** Advances time, and renews only the given leases and those of the other zone. */
    private void runFor(long millis, LeaseExpiryCandidate... renewing) {
        for (long left = millis; left > 0; left -= 1_000) {
            registry.advance(1_000);
            registry.renew(elsewhere);
            registry.renew(renewing);
            registry.expireAll();
        }
    }
}
