package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;
import org.jspecify.annotations.Nullable;

/**
 * Sets or edits a weight override. The proposing node derives the weight of a share, so that the formula can change without a feature level.
 *
 * @param share null for a fixed weight
 * @param reason null to keep the stored one
 * @param expiresAfterMillis the time until the override expires, 0 for no expiry, or null to keep the stored expiry
 * @param ifAvailable true to reject the command if it takes the last healthy instance of the service
 * @param ifEtag the {@link OverrideEtag} that the stored override must have, or {@link OverrideEtag#ANY}
 */
public record ShiftTraffic(
        WeightScope scope,
        int weight,
        WeightOverride.@Nullable Share share,
        @Nullable String reason,
        String owner,
        @Nullable Long expiresAfterMillis,
        boolean ifAvailable,
        long ifEtag)
        implements Command {
    public ShiftTraffic(
            WeightScope scope,
            int weight,
            WeightOverride.@Nullable Share share,
            @Nullable String reason,
            String owner,
            @Nullable Long expiresAfterMillis,
            boolean ifAvailable) {
        this(scope, weight, share, reason, owner, expiresAfterMillis, ifAvailable, OverrideEtag.ANY);
    }

    public ShiftTraffic withIfEtag(long etag) {
        return new ShiftTraffic(scope, weight, share, reason, owner, expiresAfterMillis, ifAvailable, etag);
    }

    /** Returns the override that replaces {@code stored}. */
    public WeightOverride appliedTo(@Nullable WeightOverride stored, long nowMillis) {
        String keptReason = stored == null ? "" : stored.reason();
        long keptExpiry =
                stored == null || stored.isExpiredAt(nowMillis) ? StatusOverride.NEVER : stored.expiresAtMillis();
        return new WeightOverride(
                scope,
                weight,
                reason == null ? keptReason : reason,
                owner,
                expiresAfterMillis == null ? keptExpiry : StatusOverride.expiryAfter(nowMillis, expiresAfterMillis),
                share,
                "");
    }

    /** Returns a copy with the weight and the share of the given override. */
    public ShiftTraffic withWeightOf(WeightOverride derived) {
        return new ShiftTraffic(
                scope, derived.weight(), derived.share(), reason, owner, expiresAfterMillis, ifAvailable, ifEtag);
    }

    @Override
    public int requiredLevel() {
        return ifEtag == OverrideEtag.ANY ? FeatureLevel.TRAFFIC_CONTROL : FeatureLevel.CONDITIONAL_OVERRIDES;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return scope.enclosing().requiredPermission();
    }

    /** Omits the values that are derived from a share, because they may differ when the request is retried. */
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(44)
                .add(scope)
                .add(share == null)
                .add(share == null ? weight : share.basisPoints())
                .add(reason == null)
                .add(reason == null ? "" : reason)
                .add(owner)
                .add(expiresAfterMillis == null ? -1 : expiresAfterMillis)
                .add(ifAvailable);
        if (ifEtag != OverrideEtag.ANY) {
            fingerprint.add(-2).add(ifEtag);
        }
    }
}
