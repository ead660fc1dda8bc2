package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.NamespaceView;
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
record Application(String name, List<Version> versions, CatalogView view) {
    /** A service and the revision of its last change. */
    record Version(ServiceKey service, long revision) {}

    /** Returns all applications that the caller may discover, sorted by name. */
    static List<Application> all(NamespaceView view) {
        CatalogView catalog = view.from().view();
        Map<String, Application> byName = new TreeMap<>();
        view.forEachService((service, revision) -> byName.computeIfAbsent(
                        Listed.Name.appOf(service.service()),
                        name -> new Application(name, new ArrayList<>(1), catalog))
                .versions()
                .add(new Version(service, revision)));
        return List.copyOf(byName.values());
    }

    /** Returns false while a service is in self-preservation, which affects instance statuses without changing the {@link #versions}. */
    boolean isCacheable() {
        for (Version version : versions) {
            if (view.holds(version.service())) {
                return false;
            }
        }
        return true;
    }

    List<Listed> instances() {
        return Listed.inOrder(versions.stream().flatMap(version -> view.instancesOf(version.service()).stream()));
    }

    /** Returns the instance with this id, choosing among duplicates as {@link #instances} does. */
    Optional<InstanceView> find(String id) {
        for (int i = versions.size() - 1; i >= 0; i--) {
            Optional<InstanceView> found =
                    view.find(new InstanceKey(versions.get(i).service(), id)).filter(Listed::canBeShown);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }
}
