package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulServiceNames;
import io.serviceregistry.node.protocol.consul.model.ConsulWeights;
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
public record ConsulCatalog(
        String namespace, CatalogView view, ConsulCatalogIndexes indexes, ChangeRevisions changeRevisions) {
    /**
     * Upper bounds for the revisions at which parts of the catalog last changed. The replicated state does not store them, so each node
     * tracks its own, and overestimates them if it has not seen the changes. They decide whether a blocking query waits, and are never sent
     * to clients.
     *
     * @param anyInstance the last change of any instance
     * @param names the last change of the service names and tags
     * @param emptied the last time that a service or a Consul node lost its last instance
     * @param nodes the last change of any instance, per Consul node
     */
    public record ChangeRevisions(long anyInstance, long names, long emptied, TreePMap<String, Long> nodes) {}

    /** Builds a catalog by indexing all instances of the namespace. */
    public static ConsulCatalog of(String namespace, CatalogView view) {
        long now = StateVersion.of(view).revision();
        ConsulCatalog catalog = new ConsulCatalog(
                namespace, view, ConsulCatalogIndexes.EMPTY, new ChangeRevisions(now, now, now, TreePMap.empty()));
        for (InstanceView instance : view.instances(namespace).toList()) {
            catalog = catalog.add(instance, 1, now);
        }
        return catalog;
    }

    /**
     * Returns the catalog after the given changes. Applies them one by one, because another node may have served any intermediate state to
     * a client.
     */
    ConsulCatalog withChanges(List<ChangeSet> sets, CatalogView later) {
        ConsulCatalog catalog = new ConsulCatalog(namespace, later, indexes, changeRevisions);
        for (ChangeSet set : sets) {
            for (InstanceChange change : set.changes()) {
                // Add the new version before removing the old one, so that names which both have never seem to change.
                catalog = catalog.add(change.after(), 1, set.revision()).add(change.before(), -1, set.revision());
            }
        }
        return catalog;
    }

    long revision() {
        return StateVersion.of(view).revision();
    }

    ServiceKey key(String service) {
        return new ServiceKey(namespace, ConsulServiceNames.toRegistry(service));
    }

    /** Returns the revision of the service's last change, or 0 if no service has exactly this name. */
    long modifiedRevision(String service) {
        return view.modifiedRevision(key(service));
    }

    /**
     * Returns the service names that a requested name matches. Consul ignores case but the registry does not, so an exact match takes
     * precedence over case-insensitive ones.
     */
    Set<String> resolve(String service) {
        return modifiedRevision(service) != 0
                ? Set.of(ConsulServiceNames.toConsul(ConsulServiceNames.toRegistry(service)))
                : indexes.byLowerCaseName().get(service.toLowerCase(Locale.ROOT));
    }

    public Stream<String> names() {
        return indexes.byLowerCaseName().keys().stream().flatMap(name -> indexes.byLowerCaseName().get(name).stream());
    }

    public Stream<ConsulInstance> all() {
        return instances().map(ConsulInstance::of);
    }

    public Stream<InstanceView> instances() {
        return view.instances(namespace);
    }

    Stream<ConsulInstance> ofService(String service) {
        return instancesOf(service).map(ConsulInstance::of);
    }

    public Stream<InstanceView> instancesOf(String service) {
        return resolve(service).stream().flatMap(name -> view.instancesOf(key(name)).stream());
    }

    public Stream<ConsulInstance> ofNode(String node) {
        return findAll(indexes.byNode().get(node));
    }

    public Stream<ConsulInstance> withId(String node, String id) {
        return findAll(indexes.byId().get(ConsulCatalogIndexes.nodeScopedKey(node, id)));
    }

    Stream<ConsulInstance> withCheck(String node, String checkId) {
        return findAll(indexes.byCheck().get(ConsulCatalogIndexes.nodeScopedKey(node, checkId)));
    }

    public ConsulWeights weights(ConsulInstance listing) {
        return ConsulWeights.of(listing, hasFineWeights(listing.key().service()));
    }

    public boolean hasFineWeights(ServiceKey service) {
        return indexes.fineWeights().keys().contains(ConsulServiceNames.toConsul(service.service()));
    }

    private Stream<ConsulInstance> findAll(Set<InstanceKey> keys) {
        return keys.stream().flatMap(key -> view.find(key).stream()).map(ConsulInstance::of);
    }

    private ConsulCatalog add(@Nullable InstanceView instance, int delta, long revision) {
        if (instance == null || !instance.instance().key().service().namespace().equals(namespace)) {
            return this;
        }
        ConsulInstance listing = ConsulInstance.of(instance);
        String name = listing.name();
        ConsulCatalogIndexes next = indexes.add(listing, delta);
        boolean namesChanged = next.hasService(name) != indexes.hasService(name)
                || next.tags().get(name).size() != indexes.tags().get(name).size();
        boolean nodeIsGone = next.byNode().get(listing.node()).isEmpty();
        return new ConsulCatalog(
                namespace,
                view,
                next,
                new ChangeRevisions(
                        revision,
                        namesChanged ? revision : changeRevisions.names(),
                        nodeIsGone || !next.hasService(name) ? revision : changeRevisions.emptied(),
                        nodeIsGone
                                ? changeRevisions.nodes().minus(listing.node())
                                : changeRevisions.nodes().plus(listing.node(), revision)));
    }
}
