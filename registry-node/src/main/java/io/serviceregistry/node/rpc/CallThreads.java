package io.serviceregistry.node.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.serviceregistry.node.auth.TokenText;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Where calls begin. Lookups stay on the thread of their connection: gRPC would hand each over three times, for its headers, its
 * message and its end, and that costs more than their work. A lookup with a JWT does not, as a signature takes a millisecond;
 * nor does a compressed one, as a kilobyte of it may be a megabyte to inflate and parse.
 *
 * <p>A write to an instance stays there under the same conditions, but only if it is small and few writes are pending. So a burst of
 * registrations moves to the pool, and the thread of the connection keeps reading renewals.
 *
 * @param renewals for renewals alone: they must not wait behind a burst of registrations, or behind large answers. Compressed ones go to
 *     the pool: they are inflated and parsed before any right or budget is looked at, and a stream keeps its thread while it has messages
 * @param pool for all other calls
 * @param pendingWrites the number of writes that wait for the log
 */
public record CallThreads(Executor renewals, Executor pool, IntSupplier pendingWrites)
        implements ServerCallExecutorSupplier {
    /** Parsed and validated in well under a millisecond. */
    static final int MAX_INLINE_BYTES = 4 << 10;

    /** Limits the time that the event loops spend on registrations between two commits to a few milliseconds. */
    static final int MAX_INLINE_WRITES = 128;

    private static final Metadata.Key<String> ENCODING =
            Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);
    private static final String LOOKUP =
            DiscoveryServiceGrpc.getDiscoverMethod().getFullMethodName();
    private static final Set<String> RENEWALS = Set.of(
            RegistrationServiceGrpc.getRenewMethod().getFullMethodName(),
            RegistrationServiceGrpc.getKeepAliveMethod().getFullMethodName());

    private static final Set<String> WRITES = Set.of(
            RegistrationServiceGrpc.getRegisterMethod().getFullMethodName(),
            RegistrationServiceGrpc.getUpdateMethod().getFullMethodName(),
            RegistrationServiceGrpc.getReportCheckMethod().getFullMethodName(),
            RegistrationServiceGrpc.getDeregisterMethod().getFullMethodName());

    /** Null keeps the server's own executor, which is a direct one. */
    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        return of(call.getMethodDescriptor().getFullMethodName(), headers, RoomForMessages.receivedBytes());
    }

    @Nullable
    Executor of(String method, Metadata headers, LongSupplier receivedBytes) {
        if (RENEWALS.contains(method)) {
            return mayBeCompressed(headers) ? pool : renewals;
        }
        if (mayBeSigned(headers) || mayBeCompressed(headers)) {
            return pool;
        }
        if (WRITES.contains(method)) {
            return step -> executeWrite(step, receivedBytes);
        }
        return LOOKUP.equals(method) ? null : pool;
    }

    /** Decides for each step of the call, because the headers do not show the size of the message. gRPC keeps the steps in order. */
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

    /** By all values, as the credentials are made of all. */
    private static boolean mayBeSigned(Metadata headers) {
        Iterable<String> values = headers.getAll(Callers.AUTHORIZATION);
        if (values != null) {
            for (String shown : values) {
                if (!shown.startsWith("Bearer " + TokenText.PREFIX)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** By the last value, as gRPC goes by that. */
    private static boolean mayBeCompressed(Metadata headers) {
        String encoding = headers.get(ENCODING);
        return encoding != null && !encoding.equals("identity");
    }
}
