package io.serviceregistry.cli.chaos;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseCalls;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseState;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Abandons a lock with the public client, which has no method for that. A closing client stops renewing at once, but releases a lock only
 * after its loss listeners have returned. Each holder therefore has its own client, and a listener that hangs until that client is closed.
 *
 * @param connect creates a client for the node with the given id
 * @param clients returns the shared client for the node with the given id
 * @param executor closes the holders' clients, which blocks for their close timeout
 */
record HungLockHolders(
        LockSpec spec,
        Function<String, RegistryClient> connect,
        Function<String, RegistryClient> clients,
        Executor executor)
        implements LeaseCalls {

    @Override
    public OptionalLong abandon(String nodeId) {
        RegistryClient holder = connect.apply(nodeId);
        Optional<DistributedLock> lock = tryAcquire(holder);
        if (lock.isEmpty()) {
            holder.close();
            return OptionalLong.empty();
        }
        CompletableFuture<Boolean> renewalsStopped = new CompletableFuture<>();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Thread caller = Thread.currentThread();
        lock.get().onLoss(() -> {
            renewalsStopped.complete(true);
            // If the lock is already lost, the listener runs on the caller's thread.
            if (!Thread.currentThread().equals(caller)) {
                closed.join();
            }
        });
        var unused = CompletableFuture.runAsync(holder::close, executor)
                .whenComplete((done, failure) -> closed.complete(true));
        CompletableFuture.anyOf(renewalsStopped, closed).join();
        return OptionalLong.of(lock.get().session().id());
    }

    @Override
    public LeaseState read(String nodeId, long leaseId) {
        try {
            boolean held = clients.apply(nodeId)
                    .locks()
                    .findHolder(spec.name())
                    .filter(holder -> holder.sessionId() == leaseId)
                    .isPresent();
            return held ? LeaseState.ALIVE : LeaseState.ENDED;
        } catch (RegistryException e) {
            return LeaseState.UNKNOWN;
        }
    }

    private Optional<DistributedLock> tryAcquire(RegistryClient holder) {
        try {
            return holder.locks().tryAcquire(spec);
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }
}
