package io.serviceregistry.node.traffic;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The instances of a service that get calls, each with its effective weight. Ignores warm-ups. */
record CallDistribution(List<Recipient> recipients) {
    record Recipient(InstanceSpec spec, int weight) {}

    /** Returns the distribution that callers derive from a lookup now. */
    static CallDistribution current(List<InstanceView> instances) {
        List<InstanceView> offered =
                instances.stream().filter(InstanceView::isOffered).toList();
        return new CallDistribution(TrafficRule.select(offered, InstanceView::preserved).stream()
                .map(each -> each.instance().spec())
                .map(spec -> new Recipient(spec, spec.weight()))
                .toList());
    }

    /** Returns the distribution under other weights, which {@link ShareSolver} has corrected for these instances. */
    static CallDistribution under(ServiceWeights weights, List<InstanceView> instances) {
        return new CallDistribution(ShareSolver.called(weights, instances).stream()
                .map(Instance::declaredSpec)
                .map(spec -> new Recipient(spec, Objects.requireNonNullElse(weights.effectiveFor(spec), spec.weight())))
                .toList());
    }

    Set<InstanceKey> keys() {
        return recipients.stream().map(each -> each.spec().key()).collect(Collectors.toSet());
    }

    /** Returns the share of a group, or 0 if no instance gets calls. */
    double percentOf(Predicate<InstanceSpec> group) {
        long selected = 0;
        long all = 0;
        for (Recipient each : recipients) {
            all += each.weight();
            selected += group.test(each.spec()) ? each.weight() : 0;
        }
        return 100.0 * selected / Math.max(1, all);
    }
}
