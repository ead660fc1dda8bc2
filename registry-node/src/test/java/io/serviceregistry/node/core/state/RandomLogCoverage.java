package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Checks that a random log exercised every change reason, nearly every rejection reason, self-preservation and retried requests. */
final class RandomLogCoverage {
    /** The rejections that only a log at the feature level of the key-value store must reach. */
    private static final Set<RejectionReason> LOCK_AND_KEY_REJECTIONS = EnumSet.of(
            RejectionReason.SESSION_NOT_FOUND,
            RejectionReason.LOCK_NOT_HELD,
            RejectionReason.CONDITION_FAILED,
            RejectionReason.KV_STORE_FULL,
            RejectionReason.TOO_MANY_KEYS,
            RejectionReason.VALUE_TOO_LARGE);

    /** The rejections that only a log at the feature level of federation must reach. */
    private static final Set<RejectionReason> FEDERATION_REJECTIONS = EnumSet.of(
            RejectionReason.INVALID_FIELD,
            RejectionReason.UNKNOWN_CLUSTER,
            RejectionReason.WRONG_CLUSTER,
            RejectionReason.NAMESPACE_IN_USE);

    private final Set<ChangeReason> reasons = EnumSet.noneOf(ChangeReason.class);
    private final Set<RejectionReason> rejections = EnumSet.noneOf(RejectionReason.class);
    private final List<Integer> preservedCounts = new ArrayList<>();
    private final Set<DigestComparison.Verdict> verdicts = EnumSet.noneOf(DigestComparison.Verdict.class);
    private int repeated;
    private boolean alwaysWithProbes = true;
    private boolean alwaysWithKeys = true;
    private boolean alwaysWithRemotes = true;
    private int waiting;
    private int delayed;

    void observe(List<ApplyResult> entry, StateImage after) {
        for (ApplyResult applied : entry) {
            ChangeSet changes = applied.changes();
            if (changes != null) {
                changes.changes().forEach(change -> reasons.add(change.reason()));
            }
            if (applied.result().outcome() instanceof CommandOutcome.Rejected rejected) {
                rejections.add(rejected.reason());
            }
            repeated += applied.result().position().logIndex() < after.logIndex() ? 1 : 0;
        }
        alwaysWithProbes &= after.featureLevel() >= FeatureLevel.PROBES;
        alwaysWithKeys &= after.featureLevel() >= FeatureLevel.KEY_VALUE;
        alwaysWithRemotes &= after.featureLevel() >= FeatureLevel.FEDERATION;
        waiting += after.locks().claims().values().stream().allMatch(LockClaim::isGranted) ? 0 : 1;
        delayed += after.keys().lockDelays().size();
        preservedCounts.add(after.preserved().size());
        after.comparison()
                .nodes()
                .forEach(node -> verdicts.add(after.comparison().verdict(node.nodeId(), null)));
    }

    void check() {
        assertThat(reasons).containsExactlyInAnyOrder(ChangeReason.values());
        Set<RejectionReason> expected = EnumSet.complementOf(EnumSet.of(
                RejectionReason.REGISTRY_FULL,
                RejectionReason.TOO_MANY_INSTANCES,
                RejectionReason.TOO_MANY_OVERRIDES,
                RejectionReason.FEATURE_LEVEL_TOO_LOW,
                RejectionReason.TOO_MANY_REQUESTS_REMEMBERED,
                RejectionReason.CHECK_NOT_FOUND,
                RejectionReason.PROBE_REFUSED,
                // AccessControlModelMatchesNodeTest covers the access control rejections, using random logs
                // with callers.
                RejectionReason.UNAUTHENTICATED,
                RejectionReason.PERMISSION_DENIED,
                RejectionReason.PERMISSION_CHANGED,
                RejectionReason.GRANT_NOT_FOUND,
                RejectionReason.TOKEN_EXISTS,
                RejectionReason.TOO_MANY_GRANTS,
                // LockAndKeyLimitsModelTest reaches these limits, which take thousands of commands.
                RejectionReason.TOO_MANY_SESSIONS,
                RejectionReason.SESSION_FULL,
                RejectionReason.TOO_MANY_LOCK_WAITERS,
                RejectionReason.TOO_MANY_LOCKS,
                // Needs the newest feature level. GroupOverrideTest covers it.
                RejectionReason.LAST_HEALTHY_INSTANCE,
                // NamespaceDeletionTest covers it.
                RejectionReason.NAMESPACE_NOT_FOUND,
                // FederationDomainTest reaches this limit.
                RejectionReason.TOO_MANY_REMOTES));
        if (!alwaysWithRemotes) {
            expected.removeAll(FEDERATION_REJECTIONS);
        }
        if (alwaysWithKeys) {
            assertThat(waiting).as("states with a waiter").isPositive();
            assertThat(delayed).as("lock delays").isPositive();
        } else {
            expected.removeAll(LOCK_AND_KEY_REJECTIONS);
        }
        assertThat(rejections).containsAll(expected);
        if (alwaysWithProbes) {
            assertThat(rejections).contains(RejectionReason.CHECK_NOT_FOUND, RejectionReason.PROBE_REFUSED);
        }
        assertThat(preservedCounts).contains(0).anyMatch(count -> count > 0);
        assertThat(verdicts).containsExactlyInAnyOrder(DigestComparison.Verdict.values());
        assertThat(repeated).isPositive();
    }
}
