package io.serviceregistry.node.peer;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.proto.peer.v1.Origin;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Completes or rejects the calls that the gRPC services of the peer port receive. */
public final class PeerResponses {
    /** The gRPC trailer that carries this node's cluster id when a call from another cluster is rejected. */
    static final Metadata.Key<String> CLUSTER_ID =
            Metadata.Key.of("registry-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

    private PeerResponses() {}

    /** Rejects the call if it comes from another cluster, and returns true in that case. */
    public static boolean rejectIfOtherCluster(String clusterId, Origin origin, StreamObserver<?> observer) {
        if (origin.getClusterId().equals(clusterId)) {
            return false;
        }
        Metadata trailers = new Metadata();
        trailers.put(CLUSTER_ID, clusterId);
        observer.onError(Status.FAILED_PRECONDITION
                .withDescription("cluster.id: " + origin.getClusterId() + " (expected: " + clusterId + ')')
                .asRuntimeException(trailers));
        return true;
    }

    /** Sends the result of {@code work}, or UNAVAILABLE if it fails. Cancels the work if the call is cancelled. */
    public static <T, R> void sendWhenDone(
            StreamObserver<R> observer, CompletableFuture<T> work, Function<T, R> toSchema) {
        ((ServerCallStreamObserver<R>) observer).setOnCancelHandler(() -> work.cancel(false));
        var unused = work.whenComplete((result, failure) -> {
            if (failure == null) {
                send(observer, toSchema.apply(result));
            } else {
                observer.onError(Status.UNAVAILABLE.asRuntimeException());
            }
        });
    }

    /** Sends the only response of a call, and completes the call. */
    public static <R> void send(StreamObserver<R> observer, R response) {
        observer.onNext(response);
        observer.onCompleted();
    }
}
