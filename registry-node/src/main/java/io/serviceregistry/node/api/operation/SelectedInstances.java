package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.operation.DiscoveryOperations.EmptyReason;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.ServiceView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The instances of a service that match the criteria of a query in one view.
 *
 * @param instances the matching instances, sorted by id
 * @param emptyReason present if no instance matches
 * @param held true if the service is in self-preservation
 * @param total the number of instances before filtering
 * @param spilledOver true if all zones are included because the preferred zone has too few healthy instances
 */
public record SelectedInstances(
        List<InstanceView> instances, Optional<EmptyReason> emptyReason, boolean held, int total, boolean spilledOver) {
    /** The groups of the instances that match the selector. */
    private enum Group {
        /** Passes the health filter if no instance is live. */
        MATCHING,
        /** Passes the health filter if an instance is live. */
        MATCHING_BESIDE_LIVE,
        LIVE,
        RETAINED,
        // These explain why the health filter rejects an instance.
        EXPIRED,
        LEAVING,
        OTHER_STATUS
    }

    /** The members of a group that are in the preferred zone. */
    private record InZone(Group group) {}

    /** Selects the matching instances of a service. The result is empty if the view does not contain the service. */
    public static SelectedInstances of(CatalogView view, ServiceKey service, InstanceSelectionCriteria criteria) {
        return view.service(service)
                .map(found -> of(found, criteria))
                .orElseGet(() -> new SelectedInstances(
                        List.of(),
                        Optional.of(EmptyReason.NO_SUCH_SERVICE),
                        view.isPreserved(service),
                        0,
                        criteria.hasPreferredZone()));
    }

    /** Selects the matching instances of a service, by scanning all of them. */
    public static SelectedInstances of(ServiceView service, InstanceSelectionCriteria criteria) {
        InstanceRows<InstanceView> rows = InstanceRows.<InstanceView>empty()
                .patch(
                        service.changesSince(PersistentSortedMap.empty()),
                        instance -> findGroups(instance, criteria)
                                .map(groups -> new InstanceRows.Row<>(instance, groups, 0)));
        return of(service, criteria, rows, instance -> instance);
    }

    /** Selects the matching instances in constant time, from rows whose groups come from {@link #findGroups}. */
    public static <R> SelectedInstances of(
            ServiceView service,
            InstanceSelectionCriteria criteria,
            InstanceRows<R> rows,
            Function<R, InstanceView> instance) {
        boolean anyLive = hasLive(rows);
        return new SelectedInstances(
                select(criteria, rows, row -> instance.apply(row).besideLive(anyLive)),
                rows.count(Group.MATCHING) == 0 ? Optional.of(whyEmpty(rows)) : Optional.empty(),
                service.preserved(),
                service.version().size(),
                spillsOver(criteria, rows));
    }

    /** Returns one column of the selected rows. */
    public static <R, T> List<T> select(
            InstanceSelectionCriteria criteria, InstanceRows<R> rows, Function<R, T> column) {
        Group group = hasLive(rows) ? Group.MATCHING_BESIDE_LIVE : Group.MATCHING;
        return rows.in(criteria.hasPreferredZone() && !spillsOver(criteria, rows) ? new InZone(group) : group, column);
    }

    /** Returns true if a live instance matches the selector, which puts the retained ones on standby. */
    public static boolean hasLive(InstanceRows<?> rows) {
        return rows.count(Group.LIVE) > 0;
    }

    /** Returns the groups of an instance's row, or empty if the instance has no effect on the selection. */
    public static Optional<List<?>> findGroups(InstanceView instance, InstanceSelectionCriteria criteria) {
        if (!criteria.selector().matches(instance.instance().spec())) {
            return Optional.empty();
        }
        if (!criteria.filter().includes(instance)) {
            Group reason = switch (instance.status()) {
                case LAPSED -> Group.EXPIRED;
                case DRAINING, OUT_OF_SERVICE -> Group.LEAVING;
                default -> Group.OTHER_STATUS;
            };
            return Optional.of(List.of(reason));
        }
        List<Group> groups = new ArrayList<>(List.of(Group.MATCHING));
        if (criteria.filter().includes(instance.besideLive(true))) {
            groups.add(Group.MATCHING_BESIDE_LIVE);
        }
        if (instance.isOffered()) {
            groups.add(instance.preserved() ? Group.RETAINED : Group.LIVE);
        }
        return Optional.of(
                criteria.hasPreferredZone() && criteria.isInPreferredZone(instance)
                        ? Stream.concat(groups.stream(), groups.stream().map(InZone::new))
                                .toList()
                        : List.copyOf(groups));
    }

    /** Counts only healthy instances toward the zone minimum, even if the filter includes expired or draining ones. */
    private static boolean spillsOver(InstanceSelectionCriteria criteria, InstanceRows<?> rows) {
        return criteria.hasPreferredZone()
                && rows.count(new InZone(hasLive(rows) ? Group.LIVE : Group.RETAINED)) < criteria.minInZone();
    }

    private static EmptyReason whyEmpty(InstanceRows<?> rows) {
        if (rows.size() == 0 || rows.count(Group.OTHER_STATUS) > 0) {
            return EmptyReason.FILTERED_OUT;
        }
        return rows.count(Group.LEAVING) > 0 ? EmptyReason.ALL_DRAINING : EmptyReason.ALL_LAPSED;
    }
}
