package io.serviceregistry.node.protocol.consul.kv;

import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Writes keys on behalf of Consul requests. Thread-safe and non-blocking. */
record ConsulKeyWriter(KeyValueOperations keys) {
    /** Applies a transaction, and returns the revision of the store after it. */
    CompletableFuture<Long> write(ConsulRequest call, String namespace, List<KeyOperation> operations) {
        return keys.transact(call.caller(), null, namespace, operations)
                .thenApply(KeyValueOperations.Written::revision);
    }

    /** Returns the rejection if the state machine rejected a write for the given reason. */
    static Optional<CommandRejectedException> findRejection(Throwable failure, RejectionReason reason) {
        return ApiErrors.cause(failure) instanceof CommandRejectedException rejected && rejected.reason() == reason
                ? Optional.of(rejected)
                : Optional.empty();
    }
}
