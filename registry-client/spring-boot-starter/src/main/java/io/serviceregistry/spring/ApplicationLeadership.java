package io.serviceregistry.spring;

import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LeaderElection;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.client.lock.LockHolder;
import io.serviceregistry.client.lock.LockSpec;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * The application's candidacy in the leader election that {@code serviceregistry.election} configures. It campaigns after all other beans
 * have started, and resigns before they stop. It publishes {@link LeadershipGrantedEvent} and {@link LeadershipRevokedEvent}. Thread-safe.
 */
public final class ApplicationLeadership implements SmartLifecycle {
    private final LockClient locks;
    private final LockSpec spec;
    private final ApplicationEventPublisher events;
    private volatile @Nullable LeaderElection election;
    private volatile @Nullable Thread listenerThread;

    ApplicationLeadership(LockClient locks, LockSpec spec, ApplicationEventPublisher events) {
        this.locks = locks;
        this.spec = spec;
        this.events = events;
    }

    /** Returns true if this application is the leader. Does not block. */
    public boolean isLeader() {
        return lock().isPresent();
    }

    /** Returns the lock of the current leadership, with its fencing token, or empty if this application is not the leader. */
    public Optional<DistributedLock> lock() {
        return Optional.ofNullable(election).flatMap(LeaderElection::leadership);
    }

    /** Reads the current leader from the registry. Returns empty if there is none. */
    public Optional<LockHolder> findLeader() {
        return locks.findHolder(spec.name());
    }

    /** Gives up the leadership, if any, and campaigns again behind the other candidates. Does not block. */
    public void resign() {
        Optional.ofNullable(election).ifPresent(LeaderElection::resign);
    }

    @Override
    public synchronized void start() {
        if (election != null) {
            return;
        }
        CompletableFuture<Void> started = new CompletableFuture<>();
        election = locks.campaign(spec, new LeaderElection.Listener() {
            @Override
            public void elected(DistributedLock lock) {
                listenerThread = Thread.currentThread();
                started.join(); // so that isLeader() is true in the listeners
                events.publishEvent(new LeadershipGrantedEvent(lock));
            }

            @Override
            public void revoked() {
                events.publishEvent(new LeadershipRevokedEvent(spec.name()));
            }
        });
        started.complete(null);
    }

    @Override
    public void stop() {
        LeaderElection running = election;
        election = null;
        if (running != null) {
            running.close();
        }
    }

    /**
     * Resigns on another thread, so that Spring's shutdown timeout applies. A listener that closes the context would otherwise deadlock with
     * a shutdown that is in progress, because that holds the context's lock while it waits for the listener.
     */
    @Override
    public void stop(Runnable callback) {
        Runnable resign = () -> SmartLifecycle.super.stop(callback);
        if (Thread.currentThread().equals(listenerThread)) {
            resign.run(); // another thread would wait for this listener
        } else {
            Thread thread = new Thread(resign, "serviceregistry-resign");
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public boolean isRunning() {
        return election != null;
    }
}
