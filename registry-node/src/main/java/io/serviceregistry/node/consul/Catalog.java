package io.serviceregistry.node.consul;

import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.CatalogReads;
import io.serviceregistry.node.service.StatePoint;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable view of the namespace that the Consul API serves, indexed by Consul's names. Each version is derived incrementally from the
 * previous one.
 */
record Catalog(String namespace, CatalogView view, Lookups lookups, Marks marks) {
    /**
     * Upper bounds for the revisions at which parts of the catalog last changed. The replicated state does not store them, so each node
     * tracks its own, and overestimates them if it has not seen the changes. They decide whether a blocking query waits, and are never sent
     * to clients.
     *
     * @param anything the last change of any instance
     * @param names the last change of the service names and tags
     * @param vanished the last time that a service or a Consul node lost its last instance
     * @param nodes the last change of any instance, per Consul node
     */
    record Marks(long anything, long names, long vanished, TreePMap<String, Long> nodes) {}

    /** Builds a catalog by indexing all instances of the namespace. */
    static Catalog of(String namespace, CatalogView view) {
        long now = StatePoint.of(view).revision();
        Catalog catalog = new Catalog(namespace, view, Lookups.EMPTY, new Marks(now, now, now, TreePMap.empty()));
        for (InstanceView instance : CatalogReads.instances(view, namespace).toList()) {
            catalog = catalog.add(instance, 1, now);
        }
        return catalog;
    }

    /**
     * Returns the catalog after the given changes. Applies them one by one, because another node may have served any intermediate state to
     * a client.
     */
    Catalog after(List<ChangeSet> sets, CatalogView later) {
        Catalog catalog = new Catalog(namespace, later, lookups, marks);
        for (ChangeSet set : sets) {
            for (Change change : set.changes()) {
                // Add the new version before removing the old one, so that names which both have never seem to change.
                catalog = catalog.add(change.after(), 1, set.revision()).add(change.before(), -1, set.revision());
            }
        }
        return catalog;
    }

    long revision() {
        return StatePoint.of(view).revision();
    }

    ServiceKey key(String service) {
        return new ServiceKey(namespace, ServiceNames.toRegistry(service));
    }

    /** Returns the revision of the service's last change, or 0 if no service has exactly this name. */
    long modifiedRevision(String service) {
        return CatalogReads.modifiedRevision(view, key(service));
    }

    /**
     * Returns the service names that a requested name matches. Consul ignores case but the registry does not, so an exact match takes
     * precedence over case-insensitive ones.
     */
    Set<String> meantBy(String service) {
        return modifiedRevision(service) != 0
                ? Set.of(ServiceNames.toConsul(ServiceNames.toRegistry(service)))
                : lookups.spellings().of(service.toLowerCase(Locale.ROOT));
    }

    Stream<String> names() {
        return lookups.spellings().names().stream().flatMap(name -> lookups.spellings().of(name).stream());
    }

    Stream<Listing> all() {
        return instances().map(Listing::of);
    }

    Stream<InstanceView> instances() {
        return CatalogReads.instances(view, namespace);
    }

    Stream<Listing> ofService(String service) {
        return instancesOf(service).map(Listing::of);
    }

    Stream<InstanceView> instancesOf(String service) {
        return meantBy(service).stream().flatMap(name -> view.instancesOf(key(name)).stream());
    }

    Stream<Listing> ofNode(String node) {
        return listed(lookups.byNode().of(node));
    }

    Stream<Listing> withId(String node, String id) {
        return listed(lookups.byId().of(Lookups.within(node, id)));
    }

    Stream<Listing> withCheck(String node, String checkId) {
        return listed(lookups.byCheck().of(Lookups.within(node, checkId)));
    }

    Weights weights(Listing listing) {
        return Weights.of(listing, hasFineWeights(listing.key().service()));
    }

    boolean hasFineWeights(ServiceKey service) {
        return lookups.fineWeights().names().contains(ServiceNames.toConsul(service.service()));
    }

    private Stream<Listing> listed(Set<InstanceKey> keys) {
        return keys.stream().flatMap(key -> view.find(key).stream()).map(Listing::of);
    }

    private Catalog add(@Nullable InstanceView instance, int times, long revision) {
        if (instance == null || !instance.instance().key().service().namespace().equals(namespace)) {
            return this;
        }
        Listing listing = Listing.of(instance);
        String name = listing.name();
        Lookups next = lookups.add(listing, times);
        boolean renamed = next.has(name) != lookups.has(name)
                || next.tags().of(name).size() != lookups.tags().of(name).size();
        boolean nodeIsGone = next.byNode().of(listing.node()).isEmpty();
        return new Catalog(
                namespace,
                view,
                next,
                new Marks(
                        revision,
                        renamed ? revision : marks.names(),
                        nodeIsGone || !next.has(name) ? revision : marks.vanished(),
                        nodeIsGone
                                ? marks.nodes().minus(listing.node())
                                : marks.nodes().plus(listing.node(), revision)));
    }
}
