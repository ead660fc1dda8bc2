package io.serviceregistry.node.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.serviceregistry.node.auth.TokenText;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Where calls begin. Lookups stay on the thread of their connection: gRPC would hand each over three times, for its headers, its
 * message and its end, and that costs more than their work. All others go to {@code pool}, and so does a lookup with a JWT, whose
 * signature takes a millisecond. Registrations come in bursts to nodes that are cold, and renewals must not wait behind them.
 */
record CallThreads(Executor pool) implements ServerCallExecutorSupplier {
    private static final String LOOKUP =
            DiscoveryServiceGrpc.getDiscoverMethod().getFullMethodName();

    /** Null keeps the server's own executor, which is a direct one. */
    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        return stays(call.getMethodDescriptor().getFullMethodName(), headers) ? null : pool;
    }

    static boolean stays(String method, Metadata headers) {
        String shown = headers.get(Callers.AUTHORIZATION);
        boolean mayBeSigned = shown != null && !shown.startsWith("Bearer " + TokenText.PREFIX);
        return !mayBeSigned && LOOKUP.equals(method);
    }
}
