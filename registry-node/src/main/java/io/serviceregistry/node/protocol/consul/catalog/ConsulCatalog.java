package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.common.WeightUnit;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulServiceNames;
import io.serviceregistry.node.protocol.consul.model.ConsulWeights;
import io.serviceregistry.node.protocol.consul.model.NodeHealthCheck;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable view of the namespace that the Consul API serves, indexed by Consul's names. Each version is derived incrementally from the
 * previous one.
 *
 * @param view the state after the last change. Its registry time stands still while nothing changes
 * @param storedNodes the stored Consul nodes by name
 * @param unsynced the services that do not yet reflect the state of their node; see {@link ConsulNodeSynchronizer}
 * @param maintenanceEnds the registry time at which the maintenance mode ends, for each node that has neither an agent nor a service, and
 *     was not registered in the catalog. Its name is often an IP address, which the next host gets
 */
public record ConsulCatalog(
        String namespace,
        Build build,
        CatalogView view,
        ConsulCatalogIndexes indexes,
        ChangeRevisions changeRevisions,
        FailingChecks failingChecks,
        TreePMap<String, StoredConsulNode> storedNodes,
        TreePSet<InstanceKey> unsynced,
        TreePMap<String, Long> maintenanceEnds) {

    /** How long a node without services stays in maintenance, so that a host can enable the mode before its services start. */
    private static final long MAX_EMPTY_MAINTENANCE_MILLIS = 600_000;

    /** The end of the maintenance mode of a node that has lost its last service. */
    private static final long ENDED = 0;

    /**
     * The full build from which a catalog is derived. The revisions of different builds need not be comparable.
     *
     * @param number unique among the builds of all catalogs in this process
     * @param mirrored true if the catalog is that of a remote cluster
     */
    public record Build(long number, boolean mirrored) {}

    /** Builds a local catalog by indexing all instances of the namespace. */
    public static ConsulCatalog of(String namespace, CatalogView view) {
        return of(namespace, new Build(0, false), view);
    }

    static ConsulCatalog of(String namespace, Build build, CatalogView view) {
        long now = StateVersion.of(view).revision();
        ConsulCatalog catalog = new ConsulCatalog(
                namespace,
                build,
                view,
                ConsulCatalogIndexes.EMPTY,
                ChangeRevisions.allAt(now),
                FailingChecks.noneAt(now),
                TreePMap.empty(),
                TreePSet.empty(),
                TreePMap.empty());
        for (InstanceView instance : Stream.concat(
                        view.instances(ConsulOriginFields.nodeNamespace(namespace)), view.instances(namespace))
                .toList()) {
            catalog = catalog.apply(null, instance, now);
        }
        return catalog;
    }

    /**
     * Returns the catalog after the given changes. Applies them one by one, because another node may have served any intermediate state to
     * a client.
     */
    ConsulCatalog withChanges(List<ChangeSet> sets, CatalogView later) {
        if (NamespaceSelector.isAll(namespace)) {
            return of(namespace, build, later); // has no instances, and counts everything as changed
        }
        ConsulCatalog catalog = new ConsulCatalog(
                namespace,
                build,
                later,
                indexes,
                changeRevisions,
                failingChecks,
                storedNodes,
                unsynced,
                maintenanceEnds);
        for (ChangeSet set : sets) {
            for (InstanceChange change : set.changes()) {
                catalog = catalog.apply(change.before(), change.after(), set.revision());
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
        return instances().map(this::listing);
    }

    public Stream<InstanceView> instances() {
        return view.instances(namespace);
    }

    Stream<ConsulInstance> ofService(String service) {
        return instancesOf(service).map(this::listing);
    }

    public Stream<InstanceView> instancesOf(String service) {
        return keysOf(service).flatMap(key -> view.instancesOf(key).stream());
    }

    /** Returns the keys of the services that a requested name {@linkplain #resolve matches}. */
    public Stream<ServiceKey> keysOf(String service) {
        return resolve(service).stream().map(this::key);
    }

    /** Returns an instance together with its stored node. */
    public ConsulInstance listing(InstanceView instance) {
        ConsulInstance listing = withoutNode(instance);
        StoredConsulNode node = listing.followsNode() ? storedNodes.get(listing.node()) : null;
        return node == null ? listing : new ConsulInstance(instance, listing.document(), node);
    }

    public Optional<StoredConsulNode> findStoredNode(String node) {
        return Optional.ofNullable(storedNodes.get(node));
    }

    /** Returns true if a node still stores a maintenance mode that has ended by the given registry time. */
    public boolean hasEndedMaintenance(String node, long nowMillis) {
        return maintenanceEnds.getOrDefault(node, Long.MAX_VALUE) <= nowMillis;
    }

    /** Returns true if a Consul node is stored or has a service. A node that is not stored disappears with its last service. */
    public boolean hasNode(String node) {
        return storedNodes.containsKey(node) || !indexes.byNode().get(node).isEmpty();
    }

    /**
     * Returns the status of each check of a Consul node and of its services, by check id, regardless of permissions. The result is empty if
     * the node does not exist. Reads all services of the node.
     */
    public Map<String, CheckStatus> checkStatuses(String node) {
        Map<String, CheckStatus> statuses = new TreeMap<>();
        Stream.concat(findStoredNode(node).map(StoredConsulNode::listing).stream(), ofNode(node))
                .flatMap(listing -> listing.checks().stream())
                .forEach(check -> statuses.putIfAbsent(check.label().id(), check.status()));
        return statuses;
    }

    /** Returns the services of a Consul node. */
    public Stream<ConsulInstance> ofNode(String node) {
        return findAll(indexes.byNode().get(node));
    }

    /** Returns the instances of a node that have exactly this service name. Reads no others, because a shared node may have thousands. */
    public Stream<ConsulInstance> ofNode(String node, String service) {
        return keysOnNode(node, service)
                .flatMap(key -> view.find(key).stream())
                .map(this::listing)
                .filter(listing -> listing.name().equals(service));
    }

    /** Returns an upper bound for the size of {@link #ofNode(String, String)}. */
    public int countOnNode(String node, String service) {
        return (int) keysOnNode(node, service).count();
    }

    public Stream<ConsulInstance> withId(String node, String id) {
        return findAll(indexes.byId().get(ConsulCatalogIndexes.nodeScopedKey(node, id)));
    }

    public Stream<ConsulInstance> withIdOnAnyNode(String id) {
        return findOnAnyNode(indexes.byId(), id);
    }

    public Stream<ConsulInstance> withCheckOnAnyNode(String checkId) {
        return findOnAnyNode(indexes.byCheck(), checkId);
    }

    public Stream<ConsulInstance> withCheck(String node, String checkId) {
        return findAll(indexes.byCheck().get(ConsulCatalogIndexes.nodeScopedKey(node, checkId)));
    }

    public ConsulWeights weights(ConsulInstance listing) {
        return ConsulWeights.of(listing, weightUnit(listing.key().service()));
    }

    /** Returns the registry weight that is listed as 1 in a service. */
    public int weightUnit(ServiceKey service) {
        return WeightUnit.largest(indexes.weightMisfits().get(ConsulServiceNames.toConsul(service.service())).stream()
                .mapToInt(Integer::intValue));
    }

    private Stream<InstanceKey> keysOnNode(String node, String service) {
        ServiceKey wanted = key(service);
        return indexes.byNode()
                .from(node, new InstanceKey(wanted, ""))
                .takeWhile(key -> key.service().equals(wanted));
    }

    private Stream<ConsulInstance> findOnAnyNode(CountingMultimap<InstanceKey> index, String id) {
        return index.withPrefix(ConsulCatalogIndexes.nodeScopedKey("", id))
                .flatMap(key -> view.find(key).stream())
                .map(this::listing);
    }

    private Stream<ConsulInstance> findAll(Set<InstanceKey> keys) {
        return keys.stream().flatMap(key -> view.find(key).stream()).map(this::listing);
    }

    /** Returns the catalog after a change of one instance. {@code before} is null if it was added, and {@code after} if it was removed. */
    private ConsulCatalog apply(@Nullable InstanceView before, @Nullable InstanceView after, long revision) {
        ConsulInstance removed = parse(before);
        ConsulInstance added = parse(after);
        ConsulInstance changed = added == null ? removed : added;
        if (changed == null) {
            return this;
        }
        // Add the new version before removing the old one, so that a service or node that has both never seems to be
        // empty.
        boolean moved = added == null
                || removed == null
                || ChangeRevisions.description(added) != ChangeRevisions.description(removed);
        ConsulCatalog next = add(added, 1, moved, revision).add(removed, -1, moved, revision);
        if (changed.isNodeRecord()) {
            return next.withStoredNode(changed.node(), added == null ? null : added.storedNode(), revision);
        }
        boolean registered = added == null || removed == null || added.leaseId() != removed.leaseId();
        return new ConsulCatalog(
                namespace,
                build,
                view,
                next.indexes,
                registered ? next.changeRevisions.withRegistration(revision) : next.changeRevisions,
                failingChecks.withInstance(changed.key(), removed, added, revision),
                storedNodes,
                added == null || isSynced(added, storedNodes.get(added.node()))
                        ? unsynced.minus(changed.key())
                        : unsynced.plus(changed.key()),
                next.isEmptyAndInMaintenance(storedNodes.get(changed.node()))
                        ? maintenanceEnds.plus(changed.node(), ENDED)
                        : maintenanceEnds.minus(changed.node()));
    }

    /** Returns the service or node record, or null if the instance is neither. */
    private @Nullable ConsulInstance parse(@Nullable InstanceView instance) {
        if (instance == null) {
            return null;
        }
        if (ConsulOriginFields.isNodeRecord(instance.instance().spec(), namespace)) {
            return StoredConsulNode.of(instance).listing();
        }
        return instance.instance().key().service().namespace().equals(namespace) ? withoutNode(instance) : null;
    }

    private ConsulInstance withoutNode(InstanceView instance) {
        return build.mirrored()
                ? new ConsulInstance(
                        instance,
                        ConsulInstanceData.ofMirrored(instance.instance().spec()),
                        null)
                : ConsulInstance.of(instance);
    }

    private ConsulCatalog withStoredNode(String name, @Nullable StoredConsulNode node, long revision) {
        StoredConsulNode previous = storedNodes.get(name);
        TreePSet<InstanceKey> pending = unsynced;
        if (previous == null || node == null || !previous.state().equals(node.state())) {
            // The view may be ahead of this change. An instance that differs there is checked again at its own change.
            for (ConsulInstance service : ofNode(name).toList()) {
                pending = isSynced(service, node) ? pending.minus(service.key()) : pending.plus(service.key());
            }
        }
        boolean gone = node == null && indexes.byNode().get(name).isEmpty();
        return new ConsulCatalog(
                namespace,
                build,
                view,
                indexes,
                changeRevisions.withRecord(name, gone, revision),
                failingChecks.withNode(name, node, indexes.byNode().get(name), revision),
                node == null ? storedNodes.minus(name) : storedNodes.plus(name, node),
                pending,
                node != null && isEmptyAndInMaintenance(node)
                        ? maintenanceEnds.plus(
                                name,
                                maintenanceEnds.getOrDefault(
                                        name,
                                        node.record().view().instance().modifiedAtMillis()
                                                + MAX_EMPTY_MAINTENANCE_MILLIS))
                        : maintenanceEnds.minus(name));
    }

    private boolean isEmptyAndInMaintenance(@Nullable StoredConsulNode node) {
        return node != null
                && !node.isDefined()
                && !node.maintenanceReason().isEmpty()
                && indexes.byNode().get(node.record().node()).isEmpty();
    }

    private static boolean isSynced(ConsulInstance service, @Nullable StoredConsulNode node) {
        return !service.followsNode()
                || (Objects.equals(service.document().node().synced(), node == null ? null : node.state())
                        && NodeHealthCheck.isApplied(service));
    }

    /** Adds or removes one version of an instance. {@code moved} is false if the other version describes the same node in the same way. */
    private ConsulCatalog add(@Nullable ConsulInstance listing, int delta, boolean moved, long revision) {
        if (listing == null) {
            return this;
        }
        ConsulCatalogIndexes next = indexes.add(listing, delta);
        String node = listing.node();
        StoredConsulNode stored = storedNodes.get(node);
        ChangeRevisions revisions = changeRevisions;
        if (!listing.isNodeRecord()) {
            if (moved) {
                revisions = revisions.withPlacement(
                        node,
                        ChangeRevisions.description(listing),
                        delta,
                        stored != null && stored.isDefined(),
                        revision);
            }
            boolean nodeIsGone = next.byNode().get(node).isEmpty() && stored == null;
            revisions = revisions.withChange(node, nodeIsGone, !next.hasService(listing.name()), revision);
        }
        return new ConsulCatalog(
                namespace, build, view, next, revisions, failingChecks, storedNodes, unsynced, maintenanceEnds);
    }
}
