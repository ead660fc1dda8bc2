package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.ApplyContext;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sets, clears and expires status overrides. */
final class OverrideCommandHandler {
    private final ApplyContext context;
    private final InstanceCatalog catalog;
    private final OverrideTable overrides;
    private final ChangeCollector changes;
    private final InstanceWeightHandler weights;

    OverrideCommandHandler(
            ApplyContext context,
            InstanceCatalog catalog,
            OverrideTable overrides,
            ChangeCollector changes,
            InstanceWeightHandler weights) {
        this.context = context;
        this.catalog = catalog;
        this.overrides = overrides;
        this.changes = changes;
        this.weights = weights;
    }

    CommandOutcome setOverride(SetOverride command) {
        if (hasChanged(command.scope(), command.ifEtag())) {
            return CommandOutcome.STALE_ETAG;
        }
        OverrideScope scope = command.scope();
        CommandOutcome rejection = overrides.find(scope) == null ? checkNew(scope) : null;
        if (rejection != null) {
            return rejection;
        }
        StatusOverride override =
                withCurrentExpiry(command.toOverride(context.timeMillis()).withSetBy(context.author()));
        StatusOverride previous = overrides.find(scope);
        CommandOutcome overQuota =
                catalog.checkQuota(scope, override.heapBytes() - (previous == null ? 0 : previous.heapBytes()));
        if (overQuota != null) {
            return overQuota;
        }
        long emptied = command.ifAvailable() ? countEmptiedBy(override) : 0;
        if (emptied > 0) {
            return new CommandOutcome.Rejected(RejectionReason.LAST_HEALTHY_INSTANCE, emptied);
        }
        if (!override.equals(previous)) {
            changeOverrides(List.of(scope), () -> overrides.put(override));
        }
        return CommandOutcome.DONE;
    }

    private boolean hasChanged(OverrideScope scope, long ifEtag) {
        return ifEtag != OverrideEtag.ANY && ifEtag != OverrideEtag.of(overrides.find(scope));
    }

    private long countEmptiedBy(StatusOverride override) {
        NavigableMap<OverrideScope, StatusOverride> after = overrides.map().plus(override.scope(), override);
        return catalog.servicesOf(override.scope()).stream()
                .filter(service -> weights.wouldEmpty(
                        service, weights.overrides().of(service), instance -> changes.view(instance, after)))
                .count();
    }

    private @Nullable CommandOutcome checkNew(OverrideScope scope) {
        if (scope instanceof InstanceGroup group && overrides.countSimilar(group) >= OverrideTable.MAX_SIMILAR_GROUPS) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, OverrideTable.MAX_SIMILAR_GROUPS);
        }
        boolean scoped = context.featureLevel() >= FeatureLevel.QUOTAS;
        if (!(scope instanceof OverrideScope.InstanceScope one)) {
            return (scoped ? overrides.countWideIn(scope.namespace()) : overrides.wideCount()) < OverrideTable.MAX_WIDE
                    ? null
                    : new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, OverrideTable.MAX_WIDE);
        }
        if (scoped) {
            long limit = context.settings().maxInstancesPerService();
            return overrides.countOnInstancesOf(one.key().service()) < limit
                    ? null
                    : new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, limit);
        }
        return overrides.instanceCount() < context.settings().maxInstances()
                ? null
                : new CommandOutcome.Rejected(
                        RejectionReason.REGISTRY_FULL, context.settings().maxInstances());
    }

    CommandOutcome clearOverride(ClearOverride command) {
        if (hasChanged(command.scope(), command.ifEtag())) {
            return CommandOutcome.STALE_ETAG;
        }
        if (overrides.find(command.scope()) == null) {
            return CommandOutcome.rejected(RejectionReason.OVERRIDE_NOT_FOUND);
        }
        changeOverrides(List.of(command.scope()), () -> overrides.remove(command.scope()));
        return CommandOutcome.DONE;
    }

    /** Starts or stops the lifetimes that depend on the instances in a scope, and then removes the overrides that have expired. */
    void removeExpired() {
        List<StatusOverride> retimed = overrides.map().values().stream()
                .filter(override -> override.vacantMillis() != 0)
                .map(this::withCurrentExpiry)
                .filter(override -> !override.equals(overrides.find(override.scope())))
                .toList();
        changeOverrides(retimed.stream().map(StatusOverride::scope).toList(), () -> retimed.forEach(overrides::put));

        List<OverrideScope> due = overrides.expired(context.timeMillis()).stream()
                .map(StatusOverride::scope)
                .toList();
        changeOverrides(due, () -> overrides.removeAll(due));
    }

    private StatusOverride withCurrentExpiry(StatusOverride override) {
        return override.withExpiry(override.expiryAt(context.timeMillis(), catalog::hasInstancesIn));
    }

    /** Runs a change to the status overrides, and records a change only for the instances whose effective override differs afterwards. */
    private void changeOverrides(List<OverrideScope> scopes, Runnable change) {
        EffectiveOverrideCache before = new EffectiveOverrideCache(overrides.map());
        change.run();
        EffectiveOverrideCache after = new EffectiveOverrideCache(overrides.map());
        catalog.touchWithin(scopes, instance -> {
            StatusOverride previous = before.find(instance);
            InstanceView now = changes.viewWith(instance, after.find(instance));
            if (Objects.equals(previous, now.override())) {
                return null;
            }
            InstanceView old = new InstanceView(instance, previous, now.preserved());
            Instance touched = weights.withWarmup(old, instance.touched(context.stamp(), ChangeReason.OVERRIDDEN));
            changes.add(new InstanceChange(
                    instance.key(),
                    old,
                    new InstanceView(touched, now.override(), now.preserved()),
                    ChangeReason.OVERRIDDEN));
            return touched;
        });
    }
}
