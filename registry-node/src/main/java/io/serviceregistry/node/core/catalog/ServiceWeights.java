package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Decides the effective weights of the instances of one service. Immutable.
 *
 * @param all the weight overrides of all services
 * @param rules the service's overrides that have a selector or a share, sorted by scope. Every instance is tested against each
 * @param featureLevel the level of the cluster, which decides whether an expired instance can justify a drain
 */
public record ServiceWeights(TreePMap<WeightScope, WeightOverride> all, List<Rule> rules, int featureLevel) {
    public static final int MAX_WEIGHT = 1_000_000;

    /** An override with its parsed selector. */
    public record Rule(WeightOverride override, StoredSelector selector) {
        public Rule(WeightOverride override) {
            this(override, new StoredSelector(override.scope().selector()));
        }

        public static boolean isNeededFor(WeightOverride override) {
            return override.scope().hasSelector() || override.share() != null;
        }

        public boolean matches(InstanceSpec spec) {
            String id = override.scope().instanceId();
            return id.isEmpty() ? selector.matches(spec) : id.equals(spec.key().instanceId());
        }
    }

    /** Reads all overrides of the service. */
    public static ServiceWeights of(TreePMap<WeightScope, WeightOverride> all, ServiceKey service, int featureLevel) {
        return new ServiceWeights(
                all,
                overridesOf(all, service).stream()
                        .filter(Rule::isNeededFor)
                        .map(Rule::new)
                        .toList(),
                featureLevel);
    }

    public static Collection<WeightOverride> overridesOf(
            TreePMap<WeightScope, WeightOverride> all, ServiceKey service) {
        ServiceKey next = new ServiceKey(service.namespace(), service.service() + '\0');
        return all.subMap(new WeightScope(service, "", ""), new WeightScope(next, "", ""))
                .values();
    }

    public ServiceWeights with(WeightOverride override) {
        List<Rule> changed = new ArrayList<>(rulesExcept(override.scope()));
        if (Rule.isNeededFor(override)) {
            changed.add(new Rule(override));
            changed.sort(Comparator.comparing(rule -> rule.override().scope()));
        }
        return new ServiceWeights(all.plus(override.scope(), override), List.copyOf(changed), featureLevel);
    }

    public ServiceWeights without(WeightScope scope) {
        return new ServiceWeights(all.minus(scope), rulesExcept(scope), featureLevel);
    }

    /** Returns these weights, in which each share of all calls drains the other instances if and only if one of its own justifies that. */
    public ServiceWeights withFallback(Supplier<Stream<InstanceView>> instances) {
        ServiceWeights weights = this;
        for (Rule rule : rules) {
            if (rule.override().hasShare(WeightOverride.Share.ALL)) {
                boolean serves = instances
                        .get()
                        .anyMatch(each -> rule.matches(each.instance().spec())
                                && justifiesDrain(each.ignoringShares())
                                && leavesHealthy(each));
                weights = weights.with(rule.override().corrected(0, serves ? 0 : 1));
            }
        }
        return weights;
    }

    /** Returns false if {@link #withFallback} cannot have another result because of the change, so that it needs no scan. */
    public boolean mayChangeFallback(InstanceChange change) {
        for (Rule rule : rules) {
            WeightOverride.Share share = rule.override().share();
            if (share != null && share.basisPoints() == WeightOverride.Share.ALL) {
                InstanceView before = change.before();
                InstanceView after = change.after();
                boolean serves = after != null && rule.matches(after.instance().spec()) && justifiesDrain(after);
                if (share.restFactor() == 0
                        ? !serves
                                && before != null
                                && rule.matches(before.instance().spec())
                        : serves) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the instances that would be healthy with these weights, whichever weights they have now. */
    public Stream<InstanceView> healthy(Supplier<Stream<InstanceView>> instances) {
        return instances.get().filter(withFallback(instances)::leavesHealthy);
    }

    /**
     * Returns true if a change takes the last offered instance of a service, or the last one that is known to be alive.
     *
     * @param current the instances before the change
     * @param changed the instances with their status overrides after the change, to which these weights apply
     */
    public boolean wouldEmpty(Supplier<Stream<InstanceView>> current, Supplier<Stream<InstanceView>> changed) {
        if (current.get().anyMatch(this::justifiesDrain)) {
            return healthy(changed).map(InstanceView::ignoringShares).noneMatch(this::justifiesDrain);
        }
        return current.get().anyMatch(InstanceView::isOffered)
                && healthy(changed).findAny().isEmpty();
    }

    /** Returns true if the instance can be relied on to take the calls of drained instances. */
    public boolean justifiesDrain(InstanceView instance) {
        return featureLevel >= FeatureLevel.LIVE_INSTANCES_FIRST ? instance.isKnownAlive() : instance.isOffered();
    }

    public List<Rule> rulesExcept(WeightScope scope) {
        return rules.stream()
                .filter(rule -> !rule.override().scope().equals(scope))
                .toList();
    }

    /** Returns the weight that replaces the declared one, 0 if the shares leave the instance no calls, or null if it keeps its own. */
    public @Nullable Integer effectiveFor(InstanceSpec declared) {
        WeightOverride applied = appliedTo(declared);
        if (applied != null && applied.share() != null) {
            return applied.hasPartialShare() ? applied.weight() : 0;
        }
        long factor = restFactor();
        if (factor == 1) {
            return applied == null ? null : applied.weight();
        }
        return (int) Math.min(MAX_WEIGHT, factor * (applied == null ? declared.weight() : applied.weight()));
    }

    /**
     * Returns the override that decides an instance's weight, or null if there is none. It is the first of: a share that drains the
     * instance, its own override, the lowest matching share, the lowest matching weight, and the override of the service.
     */
    public @Nullable WeightOverride appliedTo(InstanceSpec spec) {
        WeightOverride lowest = null;
        WeightOverride exclusive = null;
        boolean hasShare = false;
        for (Rule rule : rules) {
            WeightOverride override = rule.override();
            WeightOverride.Share share = override.share();
            if (share != null && share.basisPoints() == WeightOverride.Share.ALL) {
                exclusive = share.restFactor() == 0 ? override : exclusive;
                hasShare |= rule.matches(spec);
            } else if (rule.matches(spec)) {
                lowest = lowest == null || precedence(override) < precedence(lowest) ? override : lowest;
                hasShare |= share != null;
            }
        }
        if (lowest != null && lowest.hasShare(0)) {
            return lowest;
        }
        if (exclusive != null && !hasShare) {
            return exclusive;
        }
        WeightOverride own = withWeight(spec.key().service(), spec.key().instanceId());
        return own != null
                ? own
                : lowest != null ? lowest : withWeight(spec.key().service(), "");
    }

    /** Returns the factor for the weights that no share decides. */
    public int restFactor() {
        int factor = 1;
        for (Rule rule : rules) {
            WeightOverride.Share share = rule.override().share();
            factor = Math.max(factor, share == null ? 1 : share.restFactor());
        }
        return factor;
    }

    private boolean leavesHealthy(InstanceView instance) {
        WeightOverride applied =
                rules.isEmpty() ? null : appliedTo(instance.instance().spec());
        return instance.ignoringShares().isOffered()
                && (applied == null || applied.share() == null || applied.hasPartialShare());
    }

    private @Nullable WeightOverride withWeight(ServiceKey service, String instanceId) {
        WeightOverride found = all.get(new WeightScope(service, instanceId, ""));
        return found == null || found.hasShare(WeightOverride.Share.ALL) ? null : found;
    }

    private static long precedence(WeightOverride override) {
        WeightOverride.Share share = override.share();
        return share == null ? (1L << 32) + override.weight() : share.basisPoints();
    }
}
