package io.serviceregistry.node.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Where calls begin. The frequent ones stay on the thread of their connection: gRPC would hand each over three times, for its headers,
 * its message and its end, and that costs more than their work. They never block. All others go to {@code pool}.
 */
record CallThreads(Executor pool) implements ServerCallExecutorSupplier {
    private static final Set<String> FREQUENT = Set.of(
            DiscoveryServiceGrpc.getDiscoverMethod().getFullMethodName(),
            RegistrationServiceGrpc.getRegisterMethod().getFullMethodName());

    /** Null keeps the server's own executor, which is a direct one. */
    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        return FREQUENT.contains(call.getMethodDescriptor().getFullMethodName()) ? null : pool;
    }
}
