package io.serviceregistry.client.balance;

import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The instance that {@link Balancer#choose()} selected for one call. The call counts as in flight until {@link #succeeded}, {@link #failed}
 * or {@link #close} is called.
 *
 * <p>Only the first of these methods has an effect, so a choice can always be closed with try-with-resources. Closing without a result
 * records nothing about the instance, which suits a call that was cancelled or never made.
 *
 * <p>This class is thread-safe, so a call may complete on another thread than the one that started it.
 */
public final class Choice implements AutoCloseable {

    private final Balancer balancer;
    private final Candidate candidate;
    private final Set<InstanceKey> triedBefore;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable Endpoint namedEndpoint;

    /** Creates the choice and counts its call as in flight. */
    Choice(Balancer balancer, Candidate candidate, Set<InstanceKey> triedBefore) {
        this.balancer = balancer;
        this.candidate = candidate;
        this.triedBefore = triedBefore;
        candidate.onCallStarted();
    }

    /** Returns the instance to call. */
    public Instance instance() {
        return candidate.instance();
    }

    /**
     * Returns the primary (first) endpoint of the chosen instance.
     *
     * @throws IllegalStateException if the instance has no endpoints
     */
    public Endpoint endpoint() {
        return instance()
                .primaryEndpoint()
                .orElseThrow(() -> new IllegalStateException(instance().key() + " has no endpoint"));
    }

    /**
     * Returns the endpoint of the chosen instance that has the given name.
     *
     * @throws IllegalStateException if the instance has no such endpoint
     */
    public Endpoint endpoint(String name) {
        Endpoint found = instance().spec().endpoints().stream()
                .filter(endpoint -> endpoint.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(instance().key() + " has no endpoint named \"" + name + '"'));
        namedEndpoint = found;
        return found;
    }

    /** Returns the endpoint that the caller has last asked for by name, or else the primary one. */
    Optional<Endpoint> findCalledEndpoint() {
        return Optional.ofNullable(namedEndpoint).or(instance()::primaryEndpoint);
    }

    /** Reports that the instance handled the call. An application-level error also counts as success, because the instance is working. */
    public void succeeded() {
        if (end()) {
            balancer.listeners().forEach(listener -> listener.succeeded(instance()));
        }
    }

    /** Reports that the instance did not respond, or responded that it cannot serve requests. */
    public void failed() {
        if (end()) {
            balancer.listeners().forEach(listener -> listener.failed(instance()));
        }
    }

    /**
     * Chooses an instance that this call has not tried yet, for a retry or a hedged request. Does not complete this choice: the caller must
     * still report its result or close it.
     *
     * @throws NoInstanceException if no untried instance is left
     */
    public Choice another() {
        Set<InstanceKey> tried = new HashSet<>(triedBefore);
        tried.add(instance().key());
        return balancer.choose(tried);
    }

    /** Stops counting the call as in flight, without reporting a result. Has no effect if a result was already reported. */
    @Override
    public void close() {
        end();
    }

    private boolean end() {
        boolean first = ended.compareAndSet(false, true);
        if (first) {
            candidate.onCallFinished();
        }
        return first;
    }
}
