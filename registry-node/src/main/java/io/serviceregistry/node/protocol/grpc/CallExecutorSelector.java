package io.serviceregistry.node.protocol.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the thread that runs each gRPC call. Lookups run on the event loop of their connection, because gRPC would otherwise switch
 * threads three times (headers, message and half-close), which costs more than the lookup itself. Lookups go to the pool if they carry a
 * JWT, as a signature check takes a millisecond, or if they are compressed, as one kilobyte may inflate to a megabyte.
 *
 * <p>Writes of instances, locks and keys run on the event loop under the same conditions, but only if they are small and few writes are
 * pending. A burst of registrations therefore moves to the pool, and the event loop keeps reading renewals.
 *
 * @param renewals runs only lease renewals, which must not wait behind a burst of registrations or large responses. Compressed renewals go
 *     to the pool, because they are inflated and parsed before any permission or rate limit check, and a stream keeps its thread while it
 *     has messages
 * @param pool runs all other calls
 * @param pendingWrites the number of writes that wait for the Raft log
 */
public record CallExecutorSelector(Executor renewals, Executor pool, IntSupplier pendingWrites)
        implements ServerCallExecutorSupplier {
    /** Maximum size of a write request that runs on the event loop. Such a request is parsed and validated in well under a millisecond. */
    static final int MAX_INLINE_BYTES = 4 << 10;

    /**
     * Number of pending writes at which new writes move to the pool. Limits the time that the event loops spend on registrations between
     * two commits to a few milliseconds.
     */
    static final int MAX_INLINE_WRITES = 128;

    private static final Metadata.Key<String> ENCODING =
            Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);
    private static final Set<String> LOOKUPS = Set.of(
            DiscoveryServiceGrpc.getDiscoverMethod().getFullMethodName(),
            DiscoveryServiceGrpc.getGetInstanceMethod().getFullMethodName(),
            FederationServiceGrpc.getDiscoverInClusterMethod().getFullMethodName(),
            FederationServiceGrpc.getDiscoverWithFailoverMethod().getFullMethodName());
    private static final Set<String> RENEWALS = Set.of(
            RegistrationServiceGrpc.getRenewMethod().getFullMethodName(),
            RegistrationServiceGrpc.getKeepAliveMethod().getFullMethodName());

    private static final Set<String> WRITES = Set.of(
            RegistrationServiceGrpc.getRegisterMethod().getFullMethodName(),
            RegistrationServiceGrpc.getUpdateMethod().getFullMethodName(),
            RegistrationServiceGrpc.getReportCheckMethod().getFullMethodName(),
            RegistrationServiceGrpc.getDeregisterMethod().getFullMethodName(),
            LockServiceGrpc.getAcquireLockMethod().getFullMethodName(),
            LockServiceGrpc.getReleaseLockMethod().getFullMethodName(),
            KeyValueServiceGrpc.getPutKeyMethod().getFullMethodName(),
            KeyValueServiceGrpc.getDeleteKeyMethod().getFullMethodName(),
            KeyValueServiceGrpc.getTransactMethod().getFullMethodName());

    /** Returns the executor for the call, or null to run it on the event loop (the server's direct executor). */
    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        return of(call.getMethodDescriptor().getFullMethodName(), headers, RequestMemoryInterceptor.receivedBytes());
    }

    @Nullable
    Executor of(String method, Metadata headers, LongSupplier receivedBytes) {
        if (RENEWALS.contains(method)) {
            return mayBeCompressed(headers) ? pool : renewals;
        }
        if (mayHaveJwt(headers) || mayBeCompressed(headers)) {
            return pool;
        }
        if (WRITES.contains(method)) {
            return step -> executeWrite(step, receivedBytes);
        }
        return LOOKUPS.contains(method) ? null : pool;
    }

    /**
     * Runs one callback of a write call on the event loop or in the pool. Decides per callback, because the headers do not include the
     * message size. gRPC keeps the callbacks in order.
     */
    private void executeWrite(Runnable step, LongSupplier receivedBytes) {
        if (receivedBytes.getAsLong() <= MAX_INLINE_BYTES && pendingWrites.getAsInt() < MAX_INLINE_WRITES) {
            step.run();
        } else {
            pool.execute(step);
        }
    }

    static boolean isRenewal(String method) {
        return RENEWALS.contains(method);
    }

    /** Returns whether the call may carry a JWT. Checks every {@code authorization} header, because authentication uses all of them. */
    private static boolean mayHaveJwt(Metadata headers) {
        Iterable<String> values = headers.getAll(CallerContext.AUTHORIZATION);
        if (values != null) {
            for (String authorization : values) {
                if (!authorization.startsWith("Bearer " + TokenFormat.PREFIX)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the request may be compressed. Checks only the last {@code grpc-encoding} header, as gRPC does. */
    private static boolean mayBeCompressed(Metadata headers) {
        String encoding = headers.get(ENCODING);
        return encoding != null && !encoding.equals("identity");
    }
}
