package io.serviceregistry.node.api.incident;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A service in self-preservation.
 *
 * @param remainingMillis the registry time until self-preservation ends at the latest
 * @param held the number of retained instances
 * @param minLive the number of live instances at which it ends, or {@link SelfPreservationPeriod#ALL}
 * @param zones the sorted zones of the retained instances, with the empty string for those that have none
 * @param healthy the number of instances that get calls
 * @param healthyAfterRelease the number of instances that would get calls without self-preservation
 */
public record PreservedService(
        ServiceKey key,
        long remainingMillis,
        int held,
        int live,
        int minLive,
        List<String> zones,
        int healthy,
        int healthyAfterRelease) {
    /** Returns the services sorted by name. Reads all their instances, so it must not run on an event loop. */
    public static List<PreservedService> listIn(CatalogView view) {
        return view.image().preserved().values().stream()
                .map(period -> of(view, period))
                .toList();
    }

    public static PreservedService of(CatalogView view, SelfPreservationPeriod period) {
        int held = 0;
        int live = 0;
        SortedSet<String> zones = new TreeSet<>();
        List<InstanceView> instances = view.instancesOf(period.service());
        for (InstanceView each : instances) {
            if (each.preserved()) {
                held++;
                zones.add(each.instance().spec().zone());
            } else if (!each.instance().expired()) {
                live++;
            }
        }
        long remainingMillis = Math.max(0, period.untilMillis() - view.image().timeMillis());
        List<InstanceView> offered =
                instances.stream().filter(InstanceView::isOffered).toList();
        return new PreservedService(
                period.service(),
                remainingMillis,
                held,
                live,
                (int) period.minLive(),
                List.copyOf(zones),
                TrafficRule.select(offered, InstanceView::preserved).size(),
                (int) offered.stream().filter(InstanceView::isKnownAlive).count());
    }

    /** Returns one line for a log or a report. */
    public String describe() {
        return key + ": " + held + " retained in the zones " + zones + ", " + live + " live, at most "
                + remainingMillis / 1_000 + " s left";
    }
}
