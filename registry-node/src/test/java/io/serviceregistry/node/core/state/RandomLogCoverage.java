package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Checks that a random log exercised every change reason, nearly every rejection reason, self-preservation and retried requests. */
final class RandomLogCoverage {
    private final Set<ChangeReason> reasons = EnumSet.noneOf(ChangeReason.class);
    private final Set<RejectionReason> rejections = EnumSet.noneOf(RejectionReason.class);
    private final List<Integer> preservedCounts = new ArrayList<>();
    private final Set<DigestComparison.Verdict> verdicts = EnumSet.noneOf(DigestComparison.Verdict.class);
    private int repeated;
    private boolean alwaysWithProbes = true;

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
        preservedCounts.add(after.preserved().size());
        after.comparison()
                .nodes()
                .forEach(node -> verdicts.add(after.comparison().verdict(node.nodeId(), null)));
    }

    void check() {
        assertThat(reasons).containsExactlyInAnyOrder(ChangeReason.values());
        assertThat(rejections)
                .containsAll(EnumSet.complementOf(EnumSet.of(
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
                        // LockDomainTest and KeyValueDomainTest cover these.
                        RejectionReason.SESSION_NOT_FOUND,
                        RejectionReason.TOO_MANY_SESSIONS,
                        RejectionReason.TOO_MANY_LOCK_WAITERS,
                        RejectionReason.TOO_MANY_LOCKS,
                        RejectionReason.SESSION_FULL,
                        RejectionReason.LOCK_NOT_HELD,
                        RejectionReason.CONDITION_FAILED,
                        RejectionReason.KV_STORE_FULL,
                        RejectionReason.TOO_MANY_KEYS,
                        RejectionReason.VALUE_TOO_LARGE)));
        if (alwaysWithProbes) {
            assertThat(rejections).contains(RejectionReason.CHECK_NOT_FOUND, RejectionReason.PROBE_REFUSED);
        }
        assertThat(preservedCounts).contains(0).anyMatch(count -> count > 0);
        assertThat(verdicts).containsExactlyInAnyOrder(DigestComparison.Verdict.values());
        assertThat(repeated).isPositive();
    }
}
