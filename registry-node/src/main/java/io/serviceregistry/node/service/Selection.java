package io.serviceregistry.node.service;

import io.serviceregistry.node.core.model.EffectiveStatus;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.Selector;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.service.Discovery.EmptyReason;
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
public record Selection(
        List<InstanceView> instances, Optional<EmptyReason> emptyReason, boolean held, int total, boolean spilledOver) {
    /** Selects the matching instances of a service. The result is empty if the view does not contain the service. */
    public static Selection of(CatalogView view, ServiceKey service, Choice choice) {
        return view.service(service)
                .map(found -> of(found, choice))
                .orElseGet(() -> new Selection(
                        List.of(),
                        Optional.of(EmptyReason.NO_SUCH_SERVICE),
                        view.holds(service),
                        0,
                        choice.prefersAZone()));
    }

    /** Selects the matching instances of a service, by scanning all of them. */
    public static Selection of(ServiceView service, Choice choice) {
        List<InstanceView> all = service.instances();
        List<InstanceView> kept =
                choice.choosesAll() ? all : all.stream().filter(choice::keeps).toList();
        Optional<EmptyReason> emptyReason =
                kept.isEmpty() ? Optional.of(whyEmpty(all, choice.selector())) : Optional.empty();
        boolean spilledOver = false;
        if (choice.prefersAZone()) {
            List<InstanceView> inZone = kept.stream().filter(choice::prefers).toList();
            // Only healthy instances count toward the zone minimum, even if the filter includes expired or draining
            // ones.
            long healthy =
                    inZone.stream().filter(InstanceView::answersAsHealthy).count();
            spilledOver = healthy < choice.minInZone();
            kept = spilledOver ? kept : inZone;
        }
        return new Selection(kept, emptyReason, service.held(), all.size(), spilledOver);
    }

    private static EmptyReason whyEmpty(List<InstanceView> all, Selector selector) {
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
