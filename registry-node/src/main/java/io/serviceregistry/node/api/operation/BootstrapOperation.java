package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.NotServingException;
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
    /** A request that waits for the next attempt. */
    public static final class Request {
        private final CallerIdentity requester;
        private final CompletableFuture<Boolean> result = new CompletableFuture<>();

        private Request(CallerIdentity requester) {
            this.requester = requester;
        }

        public CallerIdentity requester() {
            return requester;
        }

        /** Responds that the cluster exists, and whether this request has created it. */
        public void succeed(boolean created) {
            result.complete(created);
        }

        /** Responds that the cluster cannot be created yet. */
        public void fail(String reason) {
            result.completeExceptionally(new NotServingException(NotServingException.Reason.NOT_READY, reason));
        }
    }

    private final AuthServices auth;
    private @Nullable Request pending;

    public BootstrapOperation(AuthServices auth) {
        this.auth = auth;
    }

    /** Requests the bootstrap, and returns whether that has created the cluster. Requests that arrive before the next attempt share it. */
    public CompletableFuture<Boolean> request(ApiCaller caller) {
        CallerIdentity identity = AdmissionControl.admitBeforeBootstrap(caller, auth);
        synchronized (this) {
            if (pending == null) {
                pending = new Request(identity);
            }
            return pending.result;
        }
    }

    /** Removes and returns the request for the next attempt, if there is one. The caller must respond to it. */
    public synchronized Optional<Request> poll() {
        Optional<Request> request = Optional.ofNullable(pending);
        pending = null;
        return request;
    }
}
