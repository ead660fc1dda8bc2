package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CaseInsensitiveServiceFinder;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A Eureka application: the services with one name, ignoring case, that a caller may discover in one catalog view.
 *
 * @param versions the application's services with their revisions, in catalog order
 */
record EurekaApplication(String name, List<ServiceVersion> versions, CatalogView view, EurekaRegion region) {
    /** A service and the revision of its last change. */
    record ServiceVersion(ServiceKey service, long revision, EurekaRegion region) {}

    /** Returns all applications that the caller may discover, sorted by name. */
    static List<EurekaApplication> all(EurekaRegionView from) {
        CatalogView catalog = from.view().from().view();
        Map<String, EurekaApplication> byName = new TreeMap<>();
        from.view()
                .forEachService((service, revision) -> byName.computeIfAbsent(
                                EurekaListEntry.Name.appOf(service.service()),
                                name -> new EurekaApplication(name, new ArrayList<>(1), catalog, from.region()))
                        .versions()
                        .add(new ServiceVersion(service, revision, from.region())));
        return List.copyOf(byName.values());
    }

    /** Returns the application with a name, ignoring case, or empty if the caller may discover none of its services. */
    static Optional<EurekaApplication> named(String app, EurekaRegionView from) {
        AuthorizedReadView read = from.view().from();
        List<ServiceVersion> versions =
                CaseInsensitiveServiceFinder.all(
                                EurekaMapper.key(from.view().namespace(), app, "")
                                        .service(),
                                read.view())
                        .stream()
                        .filter(read.permissions()::canDiscover)
                        .map(service ->
                                new ServiceVersion(service, read.view().modifiedRevision(service), from.region()))
                        .toList();
        return versions.stream()
                .findFirst()
                .map(first -> new EurekaApplication(
                        EurekaListEntry.Name.appOf(first.service().service()), versions, read.view(), from.region()));
    }

    List<EurekaListEntry> instances() {
        List<EurekaListEntry> all = EurekaListEntry.sorted(versions.stream()
                .flatMap(version -> view.instancesOf(version.service()).stream())
                .filter(region::lists));
        if (versions.stream().anyMatch(version -> view.isPreserved(version.service())) && excludesPreserved(all)) {
            return all.stream()
                    .map(listed -> listed.in(region).expiredIfPreserved())
                    .filter(listed -> !listed.deleted())
                    .toList();
        }
        return region.equals(EurekaRegion.LOCAL)
                ? all
                : all.stream().map(listed -> listed.in(region)).toList();
    }

    /** Returns the instance with this id, choosing among duplicates as {@link #instances} does. */
    Optional<InstanceView> find(String id) {
        for (int i = versions.size() - 1; i >= 0; i--) {
            Optional<InstanceView> found = view.find(
                            new InstanceKey(versions.get(i).service(), id))
                    .filter(EurekaListEntry::isListable)
                    .filter(region::lists);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static boolean excludesPreserved(List<EurekaListEntry> all) {
        return TrafficRule.excludesPreserved(
                all.stream()
                        .map(EurekaListEntry::view)
                        .filter(InstanceView::isOffered)
                        .toList(),
                InstanceView::preserved);
    }
}
