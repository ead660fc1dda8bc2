package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.operation.DiscoveryOperations.EmptyReason;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.core.view.ServiceView;
import java.util.List;
import java.util.Optional;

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
        List<InstanceView> all = service.instances();
        List<InstanceView> matching = criteria.matchesAll()
                ? all
                : all.stream().filter(criteria::accepts).toList();
        Optional<EmptyReason> emptyReason =
                matching.isEmpty() ? Optional.of(findEmptyReason(all, criteria.selector())) : Optional.empty();
        boolean spilledOver = false;
        if (criteria.hasPreferredZone()) {
            List<InstanceView> inZone =
                    matching.stream().filter(criteria::isInPreferredZone).toList();
            // Only healthy instances count toward the zone minimum, even if the filter includes expired or draining
            // ones.
            long healthy = inZone.stream().filter(InstanceView::countsAsHealthy).count();
            spilledOver = healthy < criteria.minInZone();
            matching = spilledOver ? matching : inZone;
        }
        return new SelectedInstances(matching, emptyReason, service.preserved(), all.size(), spilledOver);
    }

    private static EmptyReason findEmptyReason(List<InstanceView> all, InstanceSelector selector) {
        List<InstanceView> selected = all.stream()
                .filter(instance -> selector.matches(instance.instance().spec()))
                .toList();
        if (selected.isEmpty()) {
            return EmptyReason.FILTERED_OUT;
        }
        List<EffectiveStatus> alive = selected.stream()
                .map(InstanceView::status)
                .filter(status -> status != EffectiveStatus.LAPSED)
                .toList();
        if (alive.isEmpty()) {
            return EmptyReason.ALL_LAPSED;
        }
        boolean leaving = alive.stream()
                .allMatch(status -> status == EffectiveStatus.DRAINING || status == EffectiveStatus.OUT_OF_SERVICE);
        return leaving ? EmptyReason.ALL_DRAINING : EmptyReason.FILTERED_OUT;
    }
}
