package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effect that a weight override would have, once the leader has corrected the other shares of its service.
 *
 * @param override the override with its derived weight
 * @param registered the number of instances that it selects
 * @param percent their share of the calls
 * @param warnings why they do not get the requested share or weight, and which shares they leave
 * @param split where the calls go, or null if the service has no groups
 * @param factor what the shares multiply every fixed weight by
 * @param previousWeight the current weight of the selected instances without the factor, or 0 if they have no common one
 */
public record ShiftPreview(
        WeightOverride override,
        int registered,
        double percent,
        HealthyChange healthy,
        List<String> warnings,
        @Nullable SplitChange split,
        int factor,
        int previousWeight) {
    /** The error above which a share counts as missed, relative to the smaller of the share and the rest. */
    private static final double MAX_ERROR = 0.1;

    private static final int MAX_WARNINGS = 10;

    /**
     * An instance after the change.
     *
     * @param view ignores shares
     * @param calls its weight, or 0 if it gets no calls
     * @param applied the override that decides its weight
     */
    private record Row(InstanceView view, @Nullable WeightOverride applied, int calls) {}

    /** Returns the preview for a caller that may see everything. */
    public static ShiftPreview of(CatalogView view, WeightOverride requested) {
        return of(view, requested, new Permissions(true, List.of()));
    }

    /** Reads the whole service, so it must not run on an event loop. */
    public static ShiftPreview of(CatalogView view, WeightOverride requested, Permissions permissions) {
        ServiceKey service = requested.scope().service();
        List<InstanceView> instances = view.instancesOf(service);
        ServiceWeights stored = view.weightsOf(service);
        WeightOverride written = Objects.requireNonNull(
                ShareSolver.solve(stored.with(requested), instances).all().get(requested.scope()));
        // The command writes only its own override. The leader then corrects the others, unless they are close enough.
        ServiceWeights weights = ShareSolver.solve(stored.with(written), instances);
        WeightOverride override = Objects.requireNonNull(weights.all().get(requested.scope()));
        ServiceWeights.Rule rule = new ServiceWeights.Rule(override);
        List<Row> selected = new ArrayList<>();
        List<Row> others = new ArrayList<>();
        Set<InstanceKey> called = ShareSolver.called(weights, instances).stream()
                .map(Instance::key)
                .collect(Collectors.toSet());
        for (InstanceView instance : instances) {
            InstanceSpec spec = instance.instance().declaredSpec();
            int calls = called.contains(spec.key())
                    ? Objects.requireNonNullElse(weights.effectiveFor(spec), spec.weight())
                    : 0;
            (rule.matches(spec) ? selected : others)
                    .add(new Row(instance.ignoringShares(), weights.appliedTo(spec), calls));
        }
        double percent = 100.0 * calls(selected) / Math.max(1, calls(selected) + calls(others));
        boolean discoverable = permissions.canDiscover(service);
        Predicate<OverrideScope> visible = scope -> discoverable || permissions.allows(scope.requiredPermission());
        List<PreviewGroup> groups = PreviewGroup.namedBy(weights, PreviewGroup.of(rule));
        return new ShiftPreview(
                written,
                selected.size(),
                percent,
                HealthyChange.of(service, instances, weights, instances),
                Stream.concat(
                                warnings(weights, override, percent, selected, others, visible),
                                leftShares(stored, override, selected))
                        .distinct()
                        .limit(MAX_WARNINGS)
                        .toList(),
                groups.isEmpty()
                        ? null
                        : SplitChange.of(
                                service,
                                groups,
                                instances,
                                CallDistribution.under(weights, instances),
                                discoverable,
                                view.image().timeMillis()),
                weights.restFactor(),
                commonWeight(stored, selected));
    }

    private static int commonWeight(ServiceWeights weights, List<Row> rows) {
        Set<Integer> all = rows.stream()
                .map(row -> withoutFactor(weights, row.view().instance().declaredSpec()))
                .collect(Collectors.toSet());
        return all.size() == 1 ? all.iterator().next() : 0;
    }

    /** Returns the fixed weight that comes closest to the effective one. The weight of a share already includes the factor. */
    private static int withoutFactor(ServiceWeights weights, InstanceSpec declared) {
        WeightOverride applied = weights.appliedTo(declared);
        if (applied != null && applied.hasPartialShare()) {
            return Math.max(1, Math.round((float) applied.weight() / weights.restFactor()));
        }
        return applied == null || applied.share() != null ? declared.weight() : applied.weight();
    }

    private static Stream<String> warnings(
            ServiceWeights weights,
            WeightOverride override,
            double percent,
            List<Row> selected,
            List<Row> others,
            Predicate<OverrideScope> visible) {
        Stream<String> preceding = applied(selected, override).map(other -> describe(other) + " takes precedence.");
        WeightOverride.Share share = override.share();
        if (share == null) {
            return preceding;
        }
        if (override.hasShare(0) && override.expiresAtMillis() != StatusOverride.NEVER) {
            return Stream.of(
                    "The override expires, and the selected instances then get calls again. A rollback should never expire.");
        }
        double wanted = share.percent();
        if (selected.isEmpty() || Math.abs(percent - wanted) <= MAX_ERROR * Math.min(wanted, 100 - wanted)) {
            return Stream.of();
        }
        List<String> causes = Stream.of(
                        override.hasPartialShare() || calls(selected) == 0 ? preceding : Stream.<String>of(),
                        withoutCalls(selected, "No selected instance is healthy.", visible),
                        calls(selected) == 0
                                ? Stream.<String>of()
                                : withoutCalls(others, "No other instance is healthy.", visible),
                        calls(selected) == 0 ? Stream.<String>of() : competing(weights, others))
                .flatMap(Function.identity())
                .toList();
        return Stream.concat(
                Stream.of("The selected instances get " + format(percent) + " of the calls instead of " + format(wanted)
                        + '.'),
                causes.isEmpty()
                        ? Stream.of("The weight would leave the range 1.." + ServiceWeights.MAX_WEIGHT + '.')
                        : causes.stream());
    }

    /** Names the shares whose instances a fixed weight takes over. Even a lower weight then raises the calls of such a group. */
    private static Stream<String> leftShares(ServiceWeights stored, WeightOverride override, List<Row> selected) {
        return selected.stream()
                .filter(row -> override.share() == null && override.equals(row.applied()))
                .flatMap(row ->
                        Stream.ofNullable(stored.appliedTo(row.view().instance().declaredSpec())))
                .filter(former -> former.hasPartialShare() && !former.scope().equals(override.scope()))
                .map(former -> describe(former)
                        + " no longer applies to the selected instances, so their calls are added to that share.");
    }

    /** Names the other shares that select an instance outside the requested one. */
    private static Stream<String> competing(ServiceWeights weights, List<Row> others) {
        return weights.rules().stream()
                .filter(rule -> rule.override().share() != null
                        && others.stream()
                                .anyMatch(row ->
                                        rule.matches(row.view().instance().spec())))
                .map(rule -> describe(rule.override()) + " applies to other instances.");
    }

    private static Stream<String> withoutCalls(List<Row> rows, String summary, Predicate<OverrideScope> visible) {
        if (calls(rows) > 0) {
            return Stream.of();
        }
        return Stream.concat(
                Stream.of(summary),
                rows.stream()
                        .flatMap(row -> Stream.ofNullable(row.view().override()))
                        .map(drain -> visible.test(drain.scope())
                                ? "The override of " + drain.scope() + " sets the status " + drain.status() + '.'
                                : "A status override that you may not see applies."));
    }

    private static Stream<WeightOverride> applied(List<Row> rows, WeightOverride except) {
        return rows.stream()
                .flatMap(row -> Stream.ofNullable(row.applied()))
                .filter(other -> !other.equals(except))
                .distinct();
    }

    private static long calls(List<Row> rows) {
        return rows.stream().mapToLong(Row::calls).sum();
    }

    private static String describe(WeightOverride override) {
        WeightOverride.Share share = override.share();
        return "The override of " + override.scope() + " ("
                + (share == null ? "weight " + override.weight() : "share " + format(share.percent())) + ')';
    }

    private static String format(double percent) {
        return BigDecimal.valueOf(Math.round(percent * 100), 2)
                        .stripTrailingZeros()
                        .toPlainString()
                + '%';
    }
}
