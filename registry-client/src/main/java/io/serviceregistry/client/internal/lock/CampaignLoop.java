package io.serviceregistry.client.internal.lock;

import io.serviceregistry.client.internal.call.BackgroundLoop;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LeaderElection;
import io.serviceregistry.client.lock.LockSpec;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs one candidate of a leader election: acquires the lock, holds it until it is lost or given up, and repeats. Thread-safe. */
final class CampaignLoop implements LeaderElection {

    /** One period of leadership. */
    private record Tenure(SessionLock lock, CompletableFuture<Void> resigned) {}

    private final CoordinationContext context;
    private final String namespace;
    private final LockSpec spec;
    private final Listener listener;
    private final BackgroundLoop loop;
    private volatile @Nullable Tenure tenure;

    CampaignLoop(CoordinationContext context, String namespace, LockSpec spec, Listener listener) {
        this.context = context;
        this.namespace = namespace;
        this.spec = spec;
        this.listener = listener;
        this.loop = context.loops().newLoop("the election " + namespace + '/' + spec.name());
    }

    CampaignLoop start() {
        loop.start(
                () -> new LockAcquisition(context, namespace, spec, LockAcquisition.UNLIMITED, loop.stopRequested())
                        .run()
                        .ifPresent(this::lead),
                listener::failed);
        return this;
    }

    @Override
    public Optional<DistributedLock> leadership() {
        return Optional.ofNullable(tenure)
                .filter(current -> !current.resigned().isDone()
                        && !loop.stopRequested().isDone()
                        && current.lock().isHeld())
                .map(Tenure::lock);
    }

    @Override
    public void resign() {
        Tenure current = tenure;
        if (current != null) {
            current.resigned().complete(null);
        }
    }

    @Override
    public void close() {
        loop.close();
    }

    private void lead(SessionLock lock) {
        Tenure current = new Tenure(lock, new CompletableFuture<>());
        boolean started;
        try (lock) {
            tenure = current;
            started = loop.notifyListener(() -> listener.elected(lock));
            if (started) {
                CompletableFuture.anyOf(lock.session().ended(), current.resigned(), loop.stopRequested())
                        .join();
            }
            tenure = null;
            loop.notifyListener(listener::revoked);
        }
        if (!started) {
            throw new IllegalStateException("resigned because the listener failed"); // makes the loop back off
        }
    }
}
