package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.core.permission.CallerIdentity;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests for the bootstrap of the cluster to the thread that starts a node with an empty data directory. A request permits one
 * attempt and is never stored, so it cannot create a second cluster later. Thread-safe and non-blocking.
 */
public final class BootstrapOperation {
    /** A request, whose result is true if it has created the cluster, and false if the cluster already existed. */
    public record Request(CallerIdentity caller, CompletableFuture<Boolean> result) {}

    private final AuthServices auth;
    private @Nullable Request pending;

    public BootstrapOperation(AuthServices auth) {
        this.auth = auth;
    }

    /**
     * Requests the bootstrap. Requests that arrive before the next attempt share its result.
     *
     * @throws AuthorizationException if the node enforces access control and the caller is no operator; there are no grants yet
     */
    public CompletableFuture<Boolean> request(ApiCaller caller) {
        CallerIdentity identity = auth.authenticator()
                .authenticate(caller.credentials(), caller.address())
                .identity();
        if (auth.enforced() && !identity.isOperator()) {
            throw AuthorizationException.unauthenticated(
                    identity, "only an operator token from this node's auth.operators file can bootstrap the cluster");
        }
        synchronized (this) {
            if (pending == null) {
                pending = new Request(identity, new CompletableFuture<>());
            }
            return pending.result();
        }
    }

    /** Removes and returns the request for the next attempt, if there is one. The caller must complete its result. */
    public synchronized Optional<Request> poll() {
        Optional<Request> request = Optional.ofNullable(pending);
        pending = null;
        return request;
    }
}
