package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.NamespaceGrants;
import io.serviceregistry.node.core.access.state.AccessDomain;
import io.serviceregistry.node.core.catalog.state.CatalogDomain;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.state.KeyValueDomain;
import io.serviceregistry.node.core.lease.state.LeaseTable;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.state.LockDomain;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies {@link DeleteNamespace}. Its only state is the {@linkplain Quota#closed quota that closes} the namespace between two commands, so
 * that an interrupted deletion can be repeated, and no client can refill the namespace meanwhile.
 *
 * <p>The order matters. The history goes first, so that no removed service is reported as lost. Instances go before their overrides, so
 * that a drained one never gets calls. Sessions go before their keys, so that a Consul lock gets its lock delay. Grants go last, so that
 * the remaining leases are renewed and cause no mass expiry.
 */
record NamespaceDeletionDomain(
        Supplier<StateImage> images,
        CatalogDomain catalog,
        LeaseTable leases,
        LockDomain locks,
        KeyValueDomain keys,
        AccessDomain access,
        QuotaDomain quotas)
        implements Domain {
    /** The number of rows after which a command stops. Changing it requires a new feature level. */
    static final int MAX_ROWS = 1_000;

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(DeleteNamespace.class, this::delete);
    }

    /** Returns the permission to manage grants if a command changes one. It is required even without access control. */
    List<RequiredPermission> grantPermissions(DeleteNamespace command) {
        return contents(command).grants().findAny().isPresent() ? List.of(RequiredPermission.MANAGE_GRANTS) : List.of();
    }

    @Override
    public long digest() {
        return 0;
    }

    private CommandOutcome delete(DeleteNamespace command) {
        NamespaceContents before = contents(command);
        if (before.isDeleted(command.force())) {
            return CommandOutcome.rejected(RejectionReason.NAMESPACE_NOT_FOUND);
        }
        if (locks.fence().blocksKeyWrite(command.namespace(), true)) {
            return CommandOutcome.rejected(RejectionReason.NAMESPACE_IN_USE);
        }
        if (!command.force() && hasLiveClients(before)) {
            return new CommandOutcome.Rejected(RejectionReason.NAMESPACE_IN_USE, DeleteNamespace.LIVE_CLIENTS);
        }
        quotas.put(Quota.closed(command.namespace()));
        if (removeRows(command, before) <= 0 && contents(command).hasRows()) {
            return new CommandOutcome.Updated(0);
        }
        before.grants().forEach(grant -> access.removeFrom(grant, new NamespaceGrants(command.namespace())));
        for (String name : before.names()) {
            keys.mergeTombstones(name);
            if (!command.force() || !name.equals(command.namespace())) {
                quotas.put(Quota.none(name));
            }
        }
        return CommandOutcome.DONE;
    }

    /** Only the first command reads all instances. A later one finds those that have recovered before it removes them. */
    private static boolean hasLiveClients(NamespaceContents contents) {
        return contents.liveSessions().findAny().isPresent()
                || contents.instances()
                        .limit(contents.isClosed() ? MAX_ROWS : Long.MAX_VALUE)
                        .anyMatch(NamespaceContents::isLive);
    }

    /** Returns how many more rows the command could have removed. */
    private int removeRows(DeleteNamespace command, NamespaceContents before) {
        int rows = remove(MAX_ROWS, before.history(), catalog::discard);
        rows = remove(rows, before.instances(), catalog::deregister);
        for (LockSession session : before.sessions().limit(rows).toList()) {
            if (rows > 0) {
                rows -= 1 + before.image().keys().countKeysOf(session.id()) + locks.takeAway(session);
            }
        }
        // Deregistrations have removed expiries, and sessions have removed keys.
        NamespaceContents rest = contents(command);
        List<KeyValue> deleted = rest.keys().limit(Math.max(0, rows)).toList();
        keys.delete(deleted);
        rows = remove(rows - deleted.size(), rest.overrides(), catalog::discard);
        rows = remove(rows, rest.weightOverrides(), catalog::discard);
        rows = remove(rows, rest.expiries(), catalog::discard);
        return remove(rows, rest.replacedLeases(), leases::discard);
    }

    private static <T> int remove(int rows, Stream<T> all, Consumer<T> removal) {
        List<T> removed = rows > 0 ? all.limit(rows).toList() : List.of();
        removed.forEach(removal);
        return rows - removed.size();
    }

    private NamespaceContents contents(DeleteNamespace command) {
        return new NamespaceContents(images.get(), command.namespace());
    }
}
