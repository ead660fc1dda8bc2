package io.serviceregistry.client.internal.channel;

import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.tls.TlsFailure;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.DescribeSignOnRequest;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Verifies that the connections of one gRPC channel lead to the expected cluster, by requesting the node's ids without credentials.
 *
 * <p>A result applies to one connection, not to the address: after a reconnect, a tunnel or a load balancer may lead to another cluster.
 * Only a match is remembered, because a starting node learns its ids later. Thread-safe and non-blocking.
 */
final class ClusterVerifier {
    /** Bounds the wait of a stream. A unary call ends earlier, at its own deadline. */
    private static final long TIMEOUT_SECONDS = 30;

    private final ClusterIdentity expected;
    private @Nullable Verification latest; // guarded by this

    /** gRPC has no id for a connection, but each has one instance of its attributes. Equal attributes may recur with a reused port. */
    private record Connection(Attributes attributes) {
        @SuppressWarnings("ReferenceEquality")
        boolean carries(CallCredentials.RequestInfo call) {
            return call.getTransportAttrs() == attributes;
        }
    }

    private record Verification(Connection connection, CompletableFuture<Status> result) {
        boolean appliesTo(CallCredentials.RequestInfo call) {
            return connection.carries(call) && result.getNow(Status.OK).isOk();
        }
    }

    ClusterVerifier(ClusterIdentity expected) {
        this.expected = expected;
    }

    /**
     * Completes with OK if the connection of a call leads to the cluster, and otherwise with the status with which the call must fail.
     * Concurrent calls share one request.
     *
     * @param channel the channel of the call, which adds no token
     */
    CompletableFuture<Status> verify(Channel channel, CallCredentials.RequestInfo call) {
        Verification verification;
        synchronized (this) {
            if (latest != null && latest.appliesTo(call)) {
                return latest.result();
            }
            verification = new Verification(new Connection(call.getTransportAttrs()), new CompletableFuture<>());
            latest = verification;
        }
        var unused = identify(channel, verification.connection())
                .whenComplete((header, failure) -> verification
                        .result()
                        .complete(failure == null ? compare(ClusterIdentity.of(header)) : unidentified(failure)));
        return verification.result();
    }

    /** Uses DescribeSignOn, because a node that cannot serve reads responds to it too. */
    private static CompletableFuture<ResponseHeader> identify(Channel channel, Connection connection) {
        return send(
                        channel,
                        connection,
                        AccessServiceGrpc.getDescribeSignOnMethod(),
                        DescribeSignOnRequest.getDefaultInstance())
                .thenApply(DescribeSignOnResponse::getHeader);
    }

    /** Sends a request on the given connection, and fails if the channel has replaced that. */
    private static <Q, R> CompletableFuture<R> send(
            Channel channel, Connection connection, MethodDescriptor<Q, R> method, Q request) {
        CallCredentials sameConnection = new CallCredentials() {
            @Override
            public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
                if (connection.carries(info)) {
                    applier.apply(new Metadata());
                } else {
                    applier.fail(Status.UNAVAILABLE.withDescription("the connection was closed"));
                }
            }
        };
        ClientCall<Q, R> call = ClientInterceptors.intercept(channel, new RootContextInterceptor())
                .newCall(
                        method,
                        CallOptions.DEFAULT
                                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .withCallCredentials(sameConnection));
        UnaryObserver<R> response = new UnaryObserver<>(call, new StreamProgressTracer(), status -> status);
        ClientCalls.asyncUnaryCall(call, request, response);
        return response.future;
    }

    private Status compare(ClusterIdentity actual) {
        if (actual.equals(expected)) {
            return Status.OK;
        }
        boolean sameId = actual.clusterId().equals(expected.clusterId());
        if (sameId && actual.foundingId() == 0) {
            return Status.UNAVAILABLE.withDescription(
                    "the token was not sent, because the node does not know its bootstrap id yet");
        }
        return Status.UNAVAILABLE.withCause(
                TlsFailure.tokenWithheld("the token was not sent, because the node belongs to another cluster"
                        + (sameId ? " with the id " : " than ") + expected.clusterId()));
    }

    private static Status unidentified(Throwable failure) {
        Status status = statusOf(failure);
        return Status.UNAVAILABLE.withDescription(
                "the token was not sent, because the node did not identify its cluster: "
                        + Objects.requireNonNullElse(
                                status.getDescription(), status.getCode().name()));
    }

    private static Status statusOf(Throwable failure) {
        return failure.getCause() instanceof AttemptFailure attempt ? attempt.status() : Status.fromThrowable(failure);
    }
}
