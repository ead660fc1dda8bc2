package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A group that gets far more calls than its share, such as a canary whose stable version has failed. All nodes derive the same ones. */
public record ExceededShare(WeightScope scope, double targetPercent, double percent) {
    /** A smaller excess, in percentage points, affects few calls even if it is a multiple of a tiny share. */
    private static final double MIN_EXCESS = 1;

    /** An excess of this many percentage points always counts, because a large share cannot double. */
    private static final double MAX_EXCESS = 25;

    /** Returns the exceeded shares of the selected services, sorted. Reads each service with a share, so it must not run on an event loop. */
    public static List<ExceededShare> listIn(CatalogView view, Predicate<ServiceKey> selected) {
        return view.image().weightOverrides().values().stream()
                .filter(WeightOverride::hasPartialShare)
                .map(override -> override.scope().service())
                .distinct()
                .filter(service -> selected.test(service)
                        && view.federation().homeOf(service.namespace()).isEmpty())
                .flatMap(service -> ofService(view, service).stream())
                .toList();
    }

    /** Returns true if a group gets at least twice its target, within the bounds above. Previews warn by the same rule. */
    static boolean isFarAbove(double percent, double targetPercent) {
        return percent - targetPercent >= Math.max(MIN_EXCESS, Math.min(targetPercent, MAX_EXCESS));
    }

    private static List<ExceededShare> ofService(CatalogView view, ServiceKey service) {
        CallDistribution calls = CallDistribution.current(view.instancesOf(service));
        List<ExceededShare> found = new ArrayList<>();
        for (ServiceWeights.Rule rule : view.weightsOf(service).rules()) {
            WeightOverride.Share share = rule.override().share();
            double percent = calls.percentOf(rule::matches);
            if (share != null && isFarAbove(percent, share.percent())) {
                found.add(new ExceededShare(rule.override().scope(), share.percent(), percent));
            }
        }
        return found;
    }
}
