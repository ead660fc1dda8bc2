package io.serviceregistry.client.internal.call;

import io.grpc.MethodDescriptor;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Describes one unary call, which may take several attempts.
 *
 * @param request the request, identical in every attempt
 * @param kind whether the call is safe to retry
 * @param header extracts the header from a response
 * @param upToDate tests whether a response proves that its node was up to date
 * @param upToDateOnly whether a response that fails {@code upToDate} counts as a failed attempt
 * @param pinnedTo the address of the only node to call, or null for any node
 */
record UnaryCallSpec<Q, R>(
        MethodDescriptor<Q, R> method,
        Q request,
        CallRetrySafety kind,
        Function<R, ResponseHeader> header,
        Predicate<R> upToDate,
        boolean upToDateOnly,
        @Nullable String pinnedTo) {

    /** Creates a call to any node, whose responses are all considered up to date. */
    UnaryCallSpec(MethodDescriptor<Q, R> method, Q request, CallRetrySafety kind, Function<R, ResponseHeader> header) {
        this(method, request, kind, header, answer -> true, false, null);
    }

    UnaryCallSpec<Q, R> upToDateIf(Predicate<R> proof) {
        return new UnaryCallSpec<>(method, request, kind, header, proof, upToDateOnly, pinnedTo);
    }

    /** Returns a copy that is retried until an up-to-date node responds. */
    UnaryCallSpec<Q, R> fromUpToDateOnly() {
        return new UnaryCallSpec<>(method, request, kind, header, upToDate, true, pinnedTo);
    }

    UnaryCallSpec<Q, R> pinnedTo(String address) {
        return new UnaryCallSpec<>(method, request, kind, header, upToDate, upToDateOnly, address);
    }

    /** Returns the RPC method name without its service, for error messages and counters. */
    String name() {
        String bare = method.getBareMethodName();
        return bare == null ? method.getFullMethodName() : bare;
    }

    boolean isAdmin() {
        return AdminServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    boolean isFederation() {
        return FederationServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
    }
}
