package io.serviceregistry.node.peer;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.proto.peer.v1.Origin;

/** Completes or rejects the calls that the gRPC services of the peer port receive. */
final class PeerResponses {
    /** The gRPC trailer that carries this node's cluster id when a call from another cluster is rejected. */
    static final Metadata.Key<String> CLUSTER_ID =
            Metadata.Key.of("registry-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

    private PeerResponses() {}

    /** Rejects the call if it comes from another cluster, and returns true in that case. */
    static boolean rejectIfOtherCluster(String clusterId, Origin origin, StreamObserver<?> observer) {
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

    /** Sends the only response of a call, and completes the call. */
    static <R> void send(StreamObserver<R> observer, R response) {
        observer.onNext(response);
        observer.onCompleted();
    }
}
