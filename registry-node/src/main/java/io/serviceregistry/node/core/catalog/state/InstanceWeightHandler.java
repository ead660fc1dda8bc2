package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.WeightState;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.ApplyContext;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sets, clears and expires weight overrides, and maintains the effective weight and the warm-up of each instance. Both are stored in the
 * instance, so that no reader evaluates a selector.
 */
record InstanceWeightHandler(
        ApplyContext context, InstanceCatalog catalog, WeightOverrideTable overrides, ChangeCollector changes) {
    CommandOutcome setOverride(SetWeightOverride command) {
        WeightScope scope = command.scope();
        if (command.weight() == SetWeightOverride.CLEAR) {
            if (!overrides.map().containsKey(scope)) {
                return CommandOutcome.rejected(RejectionReason.OVERRIDE_NOT_FOUND);
            }
            overrides.remove(scope);
        } else {
            int limit = overrides.exceededLimit(scope, context.featureLevel());
            if (limit != 0) {
                return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, limit);
            }
            long expiresAtMillis = command.expiresAfterMillis() == StatusOverride.NEVER
                    ? StatusOverride.NEVER
                    : context.timeMillis() + command.expiresAfterMillis();
            WeightOverride override =
                    new WeightOverride(scope, command.weight(), command.reason(), command.owner(), expiresAtMillis);
            WeightOverride previous = overrides.map().get(scope);
            CommandOutcome overQuota = catalog.checkQuota(
                    scope.enclosing(), override.heapBytes() - (previous == null ? 0 : previous.heapBytes()));
            if (overQuota != null) {
                return overQuota;
            }
            overrides.put(override);
        }
        updateInstances(List.of(scope));
        return CommandOutcome.DONE;
    }

    void removeExpired() {
        List<WeightScope> due = overrides.map().values().stream()
                .filter(override -> override.isExpiredAt(context.timeMillis()))
                .map(WeightOverride::scope)
                .toList();
        due.forEach(overrides::remove);
        updateInstances(due);
    }

    /**
     * Applies the overrides and the warm-up to an instance that was just registered or updated, and so has its declared spec.
     *
     * @param previous the earlier state of the same process, or null if the process is new
     */
    Instance afterWrite(@Nullable Instance previous, Instance written) {
        Integer weight = overrides.effectiveFor(written.spec());
        return withWarmup(previous == null ? null : changes.view(previous), written.weighted(written.spec(), weight));
    }

    /** Starts the warm-up if the instance has become ready. A lease expiry has no effect, because the process may have kept serving. */
    Instance withWarmup(@Nullable InstanceView before, Instance after) {
        WeightState previous =
                before == null ? WeightState.NONE : before.instance().weighting();
        long millis = WarmupSyntax.millis(after.spec().metadata());
        if (context.featureLevel() < FeatureLevel.WEIGHTS || (millis <= 0 && previous.warmupMillis() == 0)) {
            return after;
        }
        if (!changes.view(after).isReady()) {
            return after.withWarmup(0, 0);
        }
        return before != null && before.isReady()
                ? after.withWarmup(previous.warmupStartedAtMillis(), previous.warmupMillis())
                : after.withWarmup(context.timeMillis(), millis);
    }

    private void updateInstances(List<WeightScope> scopes) {
        catalog.touchWithin(scopes.stream().map(WeightScope::enclosing).toList(), instance -> {
            Integer weight = overrides.effectiveFor(instance.spec());
            if (Objects.equals(weight, instance.overriddenWeight())) {
                return null;
            }
            Instance touched = instance.weighted(instance.declaredSpec(), weight)
                    .touched(context.stamp(), ChangeReason.OVERRIDDEN);
            changes.add(new InstanceChange(
                    instance.key(), changes.view(instance), changes.view(touched), ChangeReason.OVERRIDDEN));
            return touched;
        });
    }
}
