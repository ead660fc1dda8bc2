package io.serviceregistry.node.traffic;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.internal.SelectorSyntax.Subject;
import io.serviceregistry.internal.SelectorSyntax.Term;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service that a preview shows as one row. Without an id and a selector, they are those of no other group.
 *
 * @param targetPercent the share that is set for exactly this group, or null if there is none
 */
record PreviewGroup(
        String instanceId, String selector, @Nullable Double targetPercent, Predicate<InstanceSpec> members) {
    /** A key with more values, such as a host name, does not describe releases. */
    private static final int MAX_VALUES = 8;

    /** Bounds the size of a response. A commit hash or an image digest fits. */
    private static final int MAX_VALUE_LENGTH = 80;

    static PreviewGroup of(ServiceWeights.Rule rule) {
        WeightOverride override = rule.override();
        WeightOverride.Share share = override.share();
        return new PreviewGroup(
                override.scope().instanceId(),
                override.scope().selector(),
                share == null ? null : share.percent(),
                rule::matches);
    }

    static PreviewGroup of(StoredSelector selector) {
        return new PreviewGroup("", selector.text(), null, selector::matches);
    }

    /** Returns the group that a request for a status override names. */
    static PreviewGroup of(OverrideScope scope) {
        return of(scope instanceof InstanceGroup group ? group.selector() : StoredSelector.ALL);
    }

    /** Returns the group of a weight override that is being cleared, and so has no target. */
    static PreviewGroup of(WeightScope scope) {
        String id = scope.instanceId();
        return id.isEmpty()
                ? of(new StoredSelector(scope.selector()))
                : new PreviewGroup(id, "", null, spec -> id.equals(spec.key().instanceId()));
    }

    /** Returns the groups that the service's weight overrides and the request name. A request for all instances names none. */
    static List<PreviewGroup> namedBy(ServiceWeights weights, PreviewGroup requested) {
        List<PreviewGroup> groups = new ArrayList<>();
        weights.rules().forEach(rule -> groups.add(of(rule)));
        if (!(requested.instanceId + requested.selector).isEmpty()
                && groups.stream()
                        .noneMatch(group -> group.instanceId.equals(requested.instanceId)
                                && group.selector.equals(requested.selector))) {
            groups.add(requested);
        }
        return groups;
    }

    /** Returns groups for the other values of the first key that the named groups select by, such as version=1 beside version=2. */
    static List<PreviewGroup> siblingsOf(List<PreviewGroup> named, List<InstanceSpec> instances) {
        return named.stream()
                .flatMap(group -> SelectorSyntax.parse(group.selector).stream())
                .filter(term -> term.subject() != Subject.TAG)
                .findFirst()
                .map(key -> byValue(key, outside(named), instances))
                .orElse(List.of());
    }

    static PreviewGroup outside(List<PreviewGroup> groups) {
        List<PreviewGroup> others = List.copyOf(groups);
        return new PreviewGroup("", "", null, spec -> others.stream().noneMatch(group -> group.members.test(spec)));
    }

    /** Skips a value that an instance of a named group has too, so that no calls are shown twice. */
    private static List<PreviewGroup> byValue(Term key, PreviewGroup rest, List<InstanceSpec> instances) {
        Function<InstanceSpec, String> valueOf = spec -> key.subject() == Subject.ZONE
                ? spec.zone()
                : Objects.requireNonNullElse(spec.metadata().get(key.name()), "");
        Set<String> taken =
                instances.stream().filter(rest.members.negate()).map(valueOf).collect(Collectors.toSet());
        List<String> values = instances.stream()
                .map(valueOf)
                .filter(value -> !value.isEmpty() && value.length() <= MAX_VALUE_LENGTH && !taken.contains(value))
                .distinct()
                .limit(MAX_VALUES + 1)
                .sorted()
                .toList();
        if (values.size() > MAX_VALUES) {
            return List.of();
        }
        return values.stream()
                .map(value -> new Term(key.subject(), key.name(), new TreeSet<>(Set.of(value)), false))
                .map(term -> of(new StoredSelector(SelectorSyntax.format(List.of(term)))))
                .toList();
    }
}
