package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.WeightState;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.ApplyContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sets, clears and expires weight overrides, and maintains the effective weight and the warm-up of each instance. Both are stored in the
 * instance, so that no reader evaluates a selector.
 */
record InstanceWeightHandler(
        ApplyContext context, InstanceCatalog catalog, WeightOverrideTable overrides, ChangeCollector changes) {
    CommandOutcome setOverride(SetWeightOverride command) {
        if (hasChanged(command.scope(), command.ifEtag())) {
            return CommandOutcome.STALE_ETAG;
        }
        WeightScope scope = command.scope();
        if (command.weight() != SetWeightOverride.CLEAR) {
            long expiresAtMillis = StatusOverride.expiryAfter(context.timeMillis(), command.expiresAfterMillis());
            return put(new WeightOverride(scope, command.weight(), command.reason(), command.owner(), expiresAtMillis)
                    .withSetBy(context.author()));
        }
        WeightOverride previous = overrides.map().get(scope);
        if (previous == null) {
            return CommandOutcome.rejected(RejectionReason.OVERRIDE_NOT_FOUND);
        }
        remove(List.of(previous));
        return CommandOutcome.DONE;
    }

    CommandOutcome shift(ShiftTraffic command) {
        if (hasChanged(command.scope(), command.ifEtag())) {
            return CommandOutcome.STALE_ETAG;
        }
        WeightOverride override = command.appliedTo(overrides.map().get(command.scope()), context.timeMillis())
                .withSetBy(context.author());
        if (command.ifAvailable()) {
            ServiceKey service = command.scope().service();
            if (wouldEmpty(service, overrides.of(service).with(override), changes::view)) {
                return new CommandOutcome.Rejected(RejectionReason.LAST_HEALTHY_INSTANCE, 1);
            }
        }
        return put(override);
    }

    void correct(CorrectShare command) {
        WeightOverride stored = overrides.map().get(command.scope());
        if (command.proposerTerm() == context.term()
                && stored != null
                && stored.hasShare(command.share().basisPoints())) {
            overrides.put(stored.corrected(command.weight(), command.share().restFactor()));
            updateInstances(List.of(stored));
        }
    }

    void removeExpired() {
        remove(overrides.map().values().stream()
                .filter(override -> override.isExpiredAt(context.timeMillis()))
                .toList());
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

    /** Applies {@link ServiceWeights#wouldEmpty} to a service with the given weights and status overrides. */
    boolean wouldEmpty(ServiceKey service, ServiceWeights weights, Function<Instance, InstanceView> view) {
        return weights.wouldEmpty(
                () -> instancesOf(service).map(changes::view),
                () -> instancesOf(service).map(view));
    }

    /** Returns true if an instance with a valid lease gets calls once the current command has updated the fallbacks. */
    boolean offersLiveInstance(ServiceKey service) {
        return overrides
                .of(service)
                .healthy(() -> instancesOf(service)
                        .filter(instance -> !instance.expired())
                        .map(changes::view))
                .findAny()
                .isPresent();
    }

    /** Returns true if instances of the service get calls, but none with a valid lease. */
    boolean offersOnlyRetained(ServiceKey service) {
        return !offersLiveInstance(service)
                && instancesOf(service).map(changes::view).anyMatch(InstanceView::isRetained);
    }

    /** Evaluates every share of all calls again, after a new feature level has changed which instances justify its drain. */
    void updateAllFallbacks() {
        SortedSet<ServiceKey> services = new TreeSet<>();
        overrides.map().keySet().forEach(scope -> services.add(scope.service()));
        updateWithin(updateFallbacks(services));
    }

    /**
     * Completes the changes of a command. If they take the last live, healthy instance from a share of all calls, the other instances return in the
     * same revision, so that no reader sees an empty service.
     */
    List<InstanceChange> withFallbacks(List<InstanceChange> collected) {
        if (overrides.map().isEmpty()) {
            return collected;
        }
        SortedSet<ServiceKey> services = new TreeSet<>();
        for (InstanceChange change : collected) {
            if (overrides.of(change.key().service()).mayChangeFallback(change)) {
                services.add(change.key().service());
            }
        }
        List<OverrideScope> switched = updateFallbacks(services);
        if (switched.isEmpty()) {
            return collected;
        }
        collected.forEach(changes::add);
        updateWithin(switched);
        return changes.drain();
    }

    /** Returns the services in which a share has started or ceased to drain the other instances. */
    private List<OverrideScope> updateFallbacks(SortedSet<ServiceKey> services) {
        List<OverrideScope> switched = new ArrayList<>();
        for (ServiceKey service : services) {
            ServiceWeights before = overrides.of(service);
            ServiceWeights after =
                    before.withFallback(() -> instancesOf(service).map(changes::view));
            if (!after.rules().equals(before.rules())) {
                after.rules().forEach(rule -> overrides.put(rule.override()));
                switched.add(OverrideScope.of(service));
            }
        }
        return switched;
    }

    private Stream<Instance> instancesOf(ServiceKey key) {
        Service service = catalog.find(key);
        return service == null ? Stream.of() : service.instances().values().stream();
    }

    private boolean hasChanged(WeightScope scope, long ifEtag) {
        return ifEtag != OverrideEtag.ANY
                && ifEtag != OverrideEtag.of(overrides.map().get(scope));
    }

    private CommandOutcome put(WeightOverride override) {
        int limit = overrides.exceededLimit(override, context.featureLevel());
        if (limit != 0) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, limit);
        }
        WeightOverride previous = overrides.map().get(override.scope());
        CommandOutcome overQuota = catalog.checkQuota(
                override.scope().enclosing(), override.heapBytes() - (previous == null ? 0 : previous.heapBytes()));
        if (overQuota != null) {
            return overQuota;
        }
        overrides.put(override);
        updateInstances(List.of(previous != null && previous.share() != null ? previous : override));
        return CommandOutcome.DONE;
    }

    private void remove(List<WeightOverride> ended) {
        ended.forEach(override -> overrides.remove(override.scope()));
        updateInstances(ended);
    }

    private void updateInstances(List<WeightOverride> changed) {
        SortedSet<ServiceKey> services = new TreeSet<>();
        changed.stream()
                .filter(override -> override.share() != null)
                .forEach(share -> services.add(share.scope().service()));
        updateFallbacks(services);
        updateWithin(changed.stream().map(WeightOverride::affected).toList());
    }

    private void updateWithin(List<OverrideScope> scopes) {
        catalog.touchWithin(scopes, instance -> {
            InstanceSpec declared = instance.declaredSpec();
            Integer weight = overrides.effectiveFor(declared);
            if (Objects.equals(weight, instance.overriddenWeight())) {
                return null;
            }
            InstanceView before = changes.view(instance);
            ChangeReason reason = reasonOfNewWeight(instance);
            Instance touched = instance.weighted(declared, weight).touched(context.stamp(), reason);
            if (touched.weighting().withoutShare() != instance.weighting().withoutShare()) {
                touched = withWarmup(before, touched);
            }
            changes.add(new InstanceChange(instance.key(), before, changes.view(touched), reason));
            return touched;
        });
    }

    /** Keeps the reason of an instance that this command has already changed, so that a fallback does not hide its expiry or recovery. */
    private ChangeReason reasonOfNewWeight(Instance instance) {
        boolean keeps = context.featureLevel() >= FeatureLevel.LIVE_INSTANCES_FIRST
                && instance.modifiedRevision() == context.stamp().revision()
                && instance.reason() != ChangeReason.HELD;
        return keeps ? instance.reason() : ChangeReason.OVERRIDDEN;
    }
}
