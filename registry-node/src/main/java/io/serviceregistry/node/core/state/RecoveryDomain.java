package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.state.FederationDomain;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.ResumeLocks;
import io.serviceregistry.node.core.lock.state.LockDomain;
import org.pcollections.TreePSet;

/** Lifts the {@link LockFence} that {@link BackupRestorer} has set, one condition at a time. It has no state of its own. */
record RecoveryDomain(ApplyContext context, LockDomain locks, FederationDomain federation) implements Domain {
    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.addAlwaysDone(ResumeLocks.class, this::resume);
        handlers.addAlwaysDone(ConfirmHomes.class, this::confirm);
    }

    /** Continues the revisions of a restored cluster from its bootstrap id, which is above those of all earlier restores. */
    void onBootstrap(long bootstrapId) {
        if (locks.fence().restoring()) {
            // Milliseconds, because Consul indexes include the revision, and must stay below 10^14.
            long wallMillis = bootstrapId / 1_000;
            context.raiseRevision(
                    wallMillis > context.revision() ? wallMillis : context.revision() + BackupRestorer.COUNTER_BUMP);
            locks.setFence(locks.fence().bootstrapped());
        }
    }

    @Override
    public void removeExpired() {
        if (locks.fence().untilMillis() <= context.timeMillis()) {
            locks.setFence(locks.fence().withoutWait());
        }
    }

    /** Stops blocking the moved namespaces whose home has been set, and stops waiting for removed remotes. */
    void onHomesChanged() {
        setHomes(locks.fence().unconfirmedRemotes(), locks.fence().movedNamespaces());
    }

    @Override
    public long digest() {
        return 0;
    }

    private void resume(ResumeLocks command) {
        if (command.skipWait()) {
            locks.setFence(locks.fence().withoutWait());
        }
        LockFence fence = locks.fence();
        setHomes(
                command.skipRemotes() ? TreePSet.empty() : fence.unconfirmedRemotes(),
                fence.movedNamespaces().minus(command.reclaimNamespace()));
    }

    private void confirm(ConfirmHomes command) {
        LockFence fence = locks.fence();
        if (fence.unconfirmedRemotes().contains(command.remote())) {
            federation.handOver(command.remote(), command.adoptedNamespaces());
            setHomes(
                    fence.unconfirmedRemotes().minus(command.remote()),
                    fence.movedNamespaces()
                            .plusAll(command.adoptedNamespaces())
                            .plusAll(command.uncertainNamespaces()));
        }
    }

    private void setHomes(TreePSet<String> unconfirmed, TreePSet<String> moved) {
        TreePSet<String> removed =
                unconfirmed.minusAll(federation.image().byName().keySet());
        locks.setFence(locks.fence()
                .withHomes(
                        unconfirmed.minusAll(removed),
                        moved.minusAll(federation.image().homes().keySet())));
    }
}
