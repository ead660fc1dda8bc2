package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.BoundedCache;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.pcollections.TreePMap;

/**
 * Resolves Consul node names, which come from instance ids of the form {@code NODE/ID}. A node that is named after an IP address resolves
 * to it. Otherwise it resolves to the node address of its oldest live instance with permission for the name (see {@link ConsulOriginFields}), or,
 * if none was registered through the Consul API, to the host of the oldest other instance.
 *
 * <p>The catalog is not ordered by node, so an index supplies candidate instances, which are then read from the query's view. The index is
 * maintained in the background, and only once a node has been queried. Confined to the DNS thread.
 */
final class ConsulNodeRecords {

    private static final int MAX_CACHED_NODES = 100_000;

    private final String namespace;
    private final Executor thread;
    private final ConsulNodeIndex index;
    private final BoundedCache<String, Optional<DnsRecordSet>> found =
            new BoundedCache<>(MAX_CACHED_NODES, (node, records) -> 1);

    ConsulNodeRecords(CatalogReadSource catalog, String namespace, Executor thread, Executor background) {
        this.namespace = namespace;
        this.thread = thread;
        this.index = new ConsulNodeIndex(catalog, namespace, task -> {
            try {
                background.execute(task);
            } catch (RejectedExecutionException full) {
                thread.execute(task); // queries may be waiting for this update
            }
        });
    }

    /** Returns the records of a node. An empty result is conclusive only after {@link #catchUp} has completed for this view. */
    Optional<DnsRecordSet> find(AuthorizedReadView from, String node) {
        return index.find()
                .filter(nodes -> nodes.instances().containsKey(node))
                .flatMap(nodes -> found.getVersion(
                        node,
                        List.of(from.state().revision(), nodes.revision()),
                        () -> findHost(from, node, nodes).map(DnsRecordSet::of)));
    }

    private Optional<DnsHost> findHost(AuthorizedReadView from, String node, ConsulNodeIndex.Nodes nodes) {
        List<InstanceSpec> instances = nodes.instances().getOrDefault(node, TreePMap.empty()).values().stream()
                .filter(key -> from.permissions().canDiscover(key.service()))
                .flatMap(key -> from.view().find(key).stream())
                .filter(instance -> instance.preserved() || !instance.instance().expired())
                .map(instance -> instance.instance().spec())
                .toList();
        Optional<DnsHost> literal = DnsHost.of(node).filter(DnsHost::isAddress);
        if (literal.isPresent()) {
            return instances.isEmpty() ? Optional.empty() : literal;
        }
        return instances.stream()
                .flatMap(spec -> claimedThroughConsul(spec).stream())
                .findFirst()
                .or(() -> claimedById(from, node, instances));
    }

    private static Optional<DnsHost> claimedThroughConsul(InstanceSpec spec) {
        return ConsulOriginFields.of(spec)
                .filter(claim -> !claim.guest())
                .flatMap(claim -> DnsHost.of(claim.nodeAddress().toLowerCase(Locale.ROOT))
                        .or(() -> SrvTarget.of(spec).map(SrvTarget::host)));
    }

    /** Returns the host of the oldest instance from another API. Those accept any id, so the permission for the name is checked here. */
    private Optional<DnsHost> claimedById(AuthorizedReadView from, String node, List<InstanceSpec> instances) {
        boolean open = from.permissions().unenforced();

        RequiredPermission name = AliasPermissions.need(namespace, node);
        return instances.stream()
                .filter(spec -> ConsulOriginFields.of(spec).isEmpty())
                .filter(spec -> open
                        || AliasPermissions.allRegistrantsMay(from, spec.key().service(), name))
                .flatMap(spec -> SrvTarget.of(spec).stream())
                .findFirst()
                .map(SrvTarget::host);
    }

    /** Returns a future that completes on the DNS thread once the index is at least as new as the view. */
    CompletableFuture<Void> catchUp(AuthorizedReadView from) {
        return index.atLeast(from.state().revision()).thenRunAsync(() -> {}, thread);
    }
}
