package io.serviceregistry.node.traffic;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Decides why an instance gets no calls. It finds an override that another one masks by repeating the catalog's own search without that one,
 * so it has no rules for scopes of its own. Immutable.
 */
final class ExclusionFinder {

    /** No weight is 0, so operators use 1 beside the default of 100 to take an instance almost out of rotation. */
    private static final int NEGLIGIBLE_WEIGHT_RATIO = 100;

    /** A cause, and the status that it alone would give the instance. */
    private record Ranked(ExclusionCause cause, EffectiveStatus status) {}

    private final TreePMap<OverrideScope, StatusOverride> overrides;
    private final ServiceWeights weights;
    private final Predicate<OverrideScope> mayOperate;
    private final long preservedUntilMillis;
    private final boolean excludesPreserved;
    private final @Nullable Instance heaviest;

    /** Creates a finder for callers that choose among {@code candidates}, which may have any status. */
    ExclusionFinder(
            CatalogView view, ServiceKey service, List<InstanceView> candidates, Predicate<OverrideScope> mayOperate) {
        this.overrides = view.image().overrides();
        this.weights = ServiceWeights.of(view.image().weightOverrides(), service, view.featureLevel());
        this.mayOperate = mayOperate;
        SelfPreservationPeriod period = view.image().preserved().get(service);
        this.preservedUntilMillis = period == null ? 0 : period.untilMillis();
        List<InstanceView> offered =
                candidates.stream().filter(InstanceView::isOffered).toList();
        this.excludesPreserved = TrafficRule.excludesPreserved(offered, InstanceView::preserved);
        this.heaviest = TrafficRule.select(offered, InstanceView::preserved).stream()
                .map(InstanceView::instance)
                .max(Comparator.comparingInt(each -> each.spec().weight()))
                .orElse(null);
    }

    /** Returns the causes, the deciding one first, with at most {@code maxOverrides} drains and as many shares. */
    List<ExclusionCause> causesOf(InstanceView view, int maxOverrides) {
        Instance instance = view.instance();
        if (view.isOffered()) {
            return view.preserved() && excludesPreserved
                    ? List.of(new ExclusionCause.Retained(preservedUntilMillis), new ExclusionCause.ExpiredLease())
                    : lowWeight(instance);
        }
        List<Ranked> found = new ArrayList<>(drains(view, maxOverrides));
        found.addAll(shares(instance, maxOverrides));
        for (HealthCheck check : instance.spec().checks()) {
            if (check.status() == CheckStatus.CRITICAL) {
                found.add(new Ranked(
                        new ExclusionCause.CriticalCheck(check.name(), check.probe() != null), EffectiveStatus.DOWN));
            }
        }
        EffectiveStatus reported = instance.spec().status().effective();
        if (!reported.healthy()) {
            found.add(new Ranked(new ExclusionCause.OwnStatus(reported), reported));
        }
        if (instance.expired()) {
            // Lookups ignore the expiry of a retained instance, so another cause decides.
            found.add(new Ranked(
                    new ExclusionCause.ExpiredLease(), view.preserved() ? EffectiveStatus.UP : EffectiveStatus.LAPSED));
        }
        return found.stream()
                .sorted(Comparator.comparing(Ranked::status).reversed())
                .map(Ranked::cause)
                .distinct()
                .toList();
    }

    private List<Ranked> drains(InstanceView view, int max) {
        List<Ranked> found = new ArrayList<>();
        TreePMap<OverrideScope, StatusOverride> rest = overrides;
        while (found.size() < max) {
            StatusOverride next = StatusOverride.storedFor(rest, view.instance().spec());
            if (next == null || next.status().effective().healthy()) {
                break;
            }
            // Every lookup already returns the override that is in effect.
            boolean visible = next.equals(view.override()) || mayOperate.test(next.scope());
            found.add(new Ranked(
                    visible
                            ? new ExclusionCause.Drained(next)
                            : new ExclusionCause.Undisclosed(ExclusionCause.Kind.DRAIN),
                    next.status().effective()));
            rest = rest.minus(next.scope());
        }
        return found;
    }

    private List<Ranked> shares(Instance instance, int max) {
        List<Ranked> found = new ArrayList<>();
        ServiceWeights rest = weights;
        while (found.size() < max && Objects.equals(rest.effectiveFor(instance.declaredSpec()), 0)) {
            WeightOverride next = Objects.requireNonNull(rest.appliedTo(instance.spec()));
            found.add(new Ranked(ifVisible(next, new ExclusionCause.WithoutShare(next)), EffectiveStatus.DRAINING));
            rest = new ServiceWeights(
                    rest.all().minus(next.scope()), rest.rulesExcept(next.scope()), rest.featureLevel());
        }
        return found;
    }

    private List<ExclusionCause> lowWeight(Instance instance) {
        if (heaviest == null
                || !isNegligible(instance.spec().weight(), heaviest.spec().weight())) {
            return List.of();
        }
        int declared = instance.declaredSpec().weight();
        int otherDeclared = heaviest.declaredSpec().weight();
        WeightOverride own = weights.appliedTo(instance.spec());
        WeightOverride other = weights.appliedTo(heaviest.spec());
        boolean lowered = own != null && (own.share() != null || isNegligible(own.weight(), otherDeclared));
        WeightOverride deciding = lowered || other == null ? own : other;
        return List.of(
                deciding == null || (own == null && isNegligible(declared, otherDeclared))
                        ? new ExclusionCause.OwnWeight(declared, otherDeclared)
                        : ifVisible(deciding, new ExclusionCause.Outweighed(deciding)));
    }

    private static boolean isNegligible(long weight, long other) {
        return weight * NEGLIGIBLE_WEIGHT_RATIO <= other;
    }

    private ExclusionCause ifVisible(WeightOverride override, ExclusionCause cause) {
        return mayOperate.test(override.scope().enclosing()) ? cause : new ExclusionCause.Undisclosed(cause.kind());
    }
}
