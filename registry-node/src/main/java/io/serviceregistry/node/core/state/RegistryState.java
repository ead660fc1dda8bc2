package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.state.AccessDomain;
import io.serviceregistry.node.core.catalog.state.CatalogDomain;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.state.ClusterDomain;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.federation.state.FederationDomain;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.IdempotencyTable;
import io.serviceregistry.node.core.kernel.StateMachineKernel;
import io.serviceregistry.node.core.kv.state.KeyValueDomain;
import io.serviceregistry.node.core.lease.state.LeaseDomain;
import io.serviceregistry.node.core.lease.state.LeaseTable;
import io.serviceregistry.node.core.lock.state.LockDomain;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine: the kernel with the registry's domains. It applies log entries and returns results and changes, identically
 * on every node.
 *
 * <p>Confined to the apply thread. {@link #apply} applies or rejects every command. An exception from this class means that an invariant is
 * broken, and the node stops.
 */
public final class RegistryState implements ReplicatedState {
    private final ApplyContext context;
    private final IdempotencyTable requests;
    private final QuotaDomain quotas;
    private final LeaseDomain leases;
    private final CatalogDomain catalog;
    private final AccessDomain access;
    private final ClusterDomain cluster;
    private final LockDomain locks;
    private final KeyValueDomain keys;
    private final FederationDomain federation;
    private final StateMachineKernel kernel;

    /** The topics of the current command. */
    private final List<ChangeTopic> topics = new ArrayList<>();

    /** Creates a state machine that continues from the given state image. */
    public RegistryState(StateImage image) {
        StateImage.Scalars scalars = image.scalars();
        context = new ApplyContext(
                scalars.term(),
                scalars.logIndex(),
                scalars.revision(),
                scalars.timeMillis(),
                scalars.requestCutoffMillis(),
                scalars.settings(),
                scalars.featureLevel());
        requests = new IdempotencyTable(image.clients());
        quotas = new QuotaDomain(context, image.quotas());
        access = new AccessDomain(context, quotas, image.access());
        LeaseTable table =
                new LeaseTable(scalars.nextLeaseId(), scalars.bootstrapId(), image.leases(), image.replacedLeases());
        leases = new LeaseDomain(
                context, table, () -> access.policy().revision(), scalars.graceUntilMillis(), scalars.startedTerm());
        catalog = new CatalogDomain(
                context,
                leases,
                quotas,
                image.services(),
                image.overrides(),
                image.weightOverrides(),
                image.expiries(),
                image.preserved(),
                image.history());
        locks = new LockDomain(context, leases, quotas, image.locks(), topics::add);
        keys = new KeyValueDomain(context, locks, quotas, table::bootstrapId, image.keys(), topics::add);
        federation = new FederationDomain(context, image.federation(), () -> image().usedNamespaces());
        RecoveryDomain recovery = new RecoveryDomain(context, locks, federation);
        federation.onChange(recovery::onHomesChanged);
        cluster = new ClusterDomain(
                context, leases, image.comparison(), image.scalars().replicaWaitMillis(), recovery::onBootstrap);
        NamespaceDeletionDomain deletion =
                new NamespaceDeletionDomain(this::image, catalog, table, locks, keys, access, quotas);
        StateMachineKernel.Authorizer authorizer = logged -> access.authorize(
                logged,
                logged.command() instanceof DeleteNamespace delete
                        ? deletion.grantPermissions(delete)
                        : locks.sessionPermissions(logged.command()));
        kernel = new StateMachineKernel(
                context,
                requests,
                authorizer,
                leases,
                catalog,
                access,
                cluster,
                locks,
                keys,
                federation,
                recovery,
                deletion,
                quotas);
    }

    @Override
    public void beginEntry(LogEntryHeader entry) {
        kernel.beginEntry(entry);
    }

    @Override
    public void skipTo(long term, long logIndex) {
        kernel.skipTo(term, logIndex);
    }

    @Override
    public ApplyResult apply(LoggedCommand command) {
        List<Change> changes = new ArrayList<>(0);
        topics.clear();
        CommandResult result = kernel.apply(command, changes);
        return new ApplyResult(
                result,
                changes.isEmpty() ? null : new ChangeSet(context.revision(), context.timeMillis(), changes),
                topics.isEmpty() ? List.of() : List.copyOf(topics));
    }

    /**
     * Returns an immutable copy of the current state, in constant time. A copy used for restoring must be taken between log entries,
     * because it does not include the position within an entry.
     */
    @Override
    public StateImage image() {
        StateImage.Scalars scalars = new StateImage.Scalars(
                context.term(),
                context.logIndex(),
                context.revision(),
                context.timeMillis(),
                leases.table().nextId(),
                leases.graceUntilMillis(),
                leases.startedTerm(),
                context.requestCutoffMillis(),
                context.settings(),
                context.featureLevel(),
                leases.table().bootstrapId(),
                cluster.replicaWaitMillis());
        return new StateImage(
                scalars,
                catalog.services(),
                catalog.size(),
                catalog.hosts(),
                leases.table().leases(),
                leases.table().replaced(),
                catalog.overrides(),
                catalog.weightOverrides(),
                catalog.expiries(),
                catalog.preserved(),
                requests.clients(),
                cluster.comparison(),
                access.policy(),
                catalog.history(),
                locks.image(),
                keys.image(),
                federation.image(),
                quotas.image(),
                digest());
    }

    void closeAllSessions() {
        locks.closeAllSessions();
    }

    /** Returns the state digest. */
    public long digest() {
        return kernel.digest();
    }

    /**
     * The result of applying a command, and the changes that it made.
     *
     * @param changes null if the command did not change the catalog, the grants or the remote clusters, and for a deduplicated retry
     * @param topics the locks, sessions and keys that the command changed
     */
    public record ApplyResult(
            CommandResult result, @Nullable ChangeSet changes, List<ChangeTopic> topics) {}
}
