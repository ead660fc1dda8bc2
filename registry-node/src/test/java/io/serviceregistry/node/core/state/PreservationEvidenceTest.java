package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.REMOVE_AFTER_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.atEndpoint;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.inZone;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which later expiries are attributed to a mass expiry, in a zone in which twelve jobs have expired beside two running services. */
class PreservationEvidenceTest {
    private static final int JOBS = 12;
    private static final long LONG_TTL = 60_000;
    private static final long MAX_PRESERVATION = 120_000;

    private final StateMachineDriver registry = StateMachineDriver.startedAt(
            FeatureLevel.FIRST, new ClusterSettings(5_000, 600_000, 1_000, 100, 1_000, 50, 5, MAX_PRESERVATION));
    private final List<LeaseExpiryCandidate> renewing = new ArrayList<>();
    private final List<LeaseExpiryCandidate> orders = start("orders", 2, TTL_MILLIS);
    private final List<LeaseExpiryCandidate> users = start("users", 2, TTL_MILLIS);

    @Test
    void aLaterCrashIsNotPreserved() {
        expireJobs(FeatureLevel.NEWEST);
        stop(orders, TTL_MILLIS);
        assertThat(registry.healthy("orders")).isEmpty();
        assertThat(registry.image().preserved()).hasSize(JOBS);
    }

    @Test
    void theLevelOfTheLastReleaseKeepsItsRule() {
        expireJobs(FeatureLevel.MIXED_TTL_PARTITIONS);
        stop(orders, TTL_MILLIS);
        assertThat(registry.holds("orders")).isTrue();
    }

    @Test
    void selfPreservationFromALowerLevelEndsAsUsual() {
        expireJobs(FeatureLevel.MIXED_TTL_PARTITIONS);
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.NEWEST));
        runFor(MAX_PRESERVATION);
        stop(orders, TTL_MILLIS);
        assertThat(registry.image().preserved()).isEmpty();
    }

    @Test
    void retainedExpiriesDoNotMakeUpTheMinimumNumber() {
        List<LeaseExpiryCandidate> mail = start("mail", 1, TTL_MILLIS);
        expireJobs(FeatureLevel.NEWEST);
        registry.apply(deregister("users/i-0", users.get(0).id()));
        renewing.removeAll(mail);
        renewing.removeAll(start("web", 1, TTL_MILLIS));
        stop(orders, TTL_MILLIS);
        assertThat(registry.image().preserved()).hasSize(JOBS);
    }

    @Test
    void aLongLeaseThatStoppedInTheSamePartitionIsPreserved() {
        renewing.removeAll(start("billing", 1, LONG_TTL));
        expireJobs(FeatureLevel.NEWEST);
        registry.restart();
        runFor(LONG_TTL - 2 * TTL_MILLIS);
        assertThat(registry.holds("billing")).isTrue();
        assertThat(registry.healthy("billing")).hasSize(1);
    }

    @Test
    void aLongLeaseThatWasRenewedAfterThePartitionIsNotPreserved() {
        List<LeaseExpiryCandidate> billing = start("billing", 1, LONG_TTL);
        expireJobs(FeatureLevel.NEWEST);
        stop(billing, LONG_TTL);
        assertThat(registry.healthy("billing")).isEmpty();
    }

    @Test
    void aPartitionThatSpreadsToTheLastFewLeasesIsDetected() {
        expireJobs(FeatureLevel.NEWEST);
        stop(orders, TTL_MILLIS);
        registry.restart();
        stop(users, TTL_MILLIS);
        assertThat(registry.healthy("users")).hasSize(2);
        assertThat(registry.healthy("orders")).as("the earlier wave").hasSize(2);
    }

    @Test
    void aPauseBetweenTheRenewalsOfOtherLeasesIsNoSilence() {
        expireJobs(FeatureLevel.NEWEST);
        renewing.removeAll(start("quick", 1, 3_000));
        registry.advance(3_000);
        registry.expireAll();
        assertThat(registry.healthy("quick")).isEmpty();
    }

    @Test
    void jobsThatDieAloneDoNotProlongThePartition() {
        renewing.clear();
        expireJobs(FeatureLevel.NEWEST);
        registry.apply(new ExtendHold(service("job-0"), 10 * MAX_PRESERVATION));
        for (long millis = 0; millis < 2 * MAX_PRESERVATION; millis += 20_000) {
            stop(start("late-" + millis, 1, TTL_MILLIS), 20_000);
        }
        assertThat(registry.image().preserved()).containsOnlyKeys(service("job-0"));
    }

    /** Lets the jobs expire, and runs until their expiries no longer count. */
    private void expireJobs(int level) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
        for (int job = 0; job < JOBS; job++) {
            renewing.removeAll(start("job-" + job, 1, TTL_MILLIS));
        }
        runFor(2 * TTL_MILLIS);
        assertThat(registry.holds("job-0")).isTrue();
    }

    private List<LeaseExpiryCandidate> start(String service, int count, long ttlMillis) {
        List<LeaseExpiryCandidate> leases = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            leases.add(registry.register(register(atEndpoint(
                    "http://" + service + ":" + (8080 + i),
                    inZone("zone-a", spec(service + "/i-" + i, ttlMillis, REMOVE_AFTER_MILLIS))))));
        }
        renewing.addAll(leases);
        return leases;
    }

    private void stop(List<LeaseExpiryCandidate> leases, long forMillis) {
        renewing.removeAll(leases);
        runFor(forMillis);
    }

    private void runFor(long millis) {
        for (long left = millis; left > 0; left -= 5_000) {
            registry.advance(5_000);
            registry.renew(renewing.toArray(LeaseExpiryCandidate[]::new));
            registry.expireAll();
            registry.endDue();
        }
    }
}
