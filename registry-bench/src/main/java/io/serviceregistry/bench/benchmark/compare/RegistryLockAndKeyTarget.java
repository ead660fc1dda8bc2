package io.serviceregistry.bench.benchmark.compare;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.ReleaseLockRequest;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Uses the registry's locks and keys over gRPC. Like the client library, each client has its own client id and sends request ids. */
record RegistryLockAndKeyTarget(GrpcChannels channels) implements LockAndKeyTarget {
    private static final ByteString VALUE_BYTES = ByteString.copyFromUtf8(VALUE);
    private static final long WAIT_MILLIS = 15_000;

    /** Connects to a running cluster. */
    static RegistryLockAndKeyTarget connect(LaunchedRegistryCluster cluster) {
        return new RegistryLockAndKeyTarget(
                new GrpcChannels(cluster.addresses(), cluster.credentials(), BenchmarkedCluster.CONNECTIONS_PER_NODE));
    }

    @Override
    public Contender contender(int index) {
        Channel channel = channels.forIndex(index);
        RequestIdSequence ids = new RequestIdSequence();
        var open = OpenSessionRequest.newBuilder()
                .setRequestId(ids.next())
                .setName(LOCK)
                .setTtlMillis(BenchmarkedCluster.TTL.toMillis());
        var opened = UnaryCalls.start(channel, LockServiceGrpc.getOpenSessionMethod(), open.build());
        return new SessionContender(channel, opened.join().getSession().getId(), ids);
    }

    @Override
    public KeyWriter writer(int index) {
        Channel channel = channels.forIndex(index);
        RequestIdSequence ids = new RequestIdSequence();
        return key -> {
            var put = PutKeyRequest.newBuilder()
                    .setRequestId(ids.next())
                    .setKey(key)
                    .setValue(VALUE_BYTES);
            return UnaryCalls.start(channel, KeyValueServiceGrpc.getPutKeyMethod(), put.build())
                    .thenAccept(response -> ids.observe(response.getHeader()));
        };
    }

    @Override
    public void close() {
        channels.close();
    }

    private record SessionContender(Channel channel, long session, RequestIdSequence ids) implements Contender {
        @Override
        public CompletableFuture<?> acquire() {
            var request = AcquireLockRequest.newBuilder()
                    .setRequestId(ids.next())
                    .setName(LOCK)
                    .setSessionId(session)
                    .setWaitMillis(WAIT_MILLIS);
            return UnaryCalls.start(channel, LockServiceGrpc.getAcquireLockMethod(), request.build())
                    .thenCompose(response -> {
                        ids.observe(response.getHeader());
                        return response.getAcquired() ? CompletableFuture.completedFuture(null) : acquire();
                    });
        }

        @Override
        public CompletableFuture<?> release() {
            var request = ReleaseLockRequest.newBuilder()
                    .setRequestId(ids.next())
                    .setName(LOCK)
                    .setSessionId(session);
            return UnaryCalls.start(channel, LockServiceGrpc.getReleaseLockMethod(), request.build());
        }
    }

    /** The request ids of one client, which has one call in flight. The transport's synchronization makes the fields visible. */
    private static final class RequestIdSequence {
        private final String client = UUID.randomUUID().toString();
        private long sequence;
        private long registryTimeMillis;

        RequestId next() {
            sequence++;
            return RequestId.newBuilder()
                    .setClientId(client)
                    .setSequence(sequence)
                    .setLowestUnanswered(sequence)
                    .setIssuedAtMillis(registryTimeMillis)
                    .build();
        }

        void observe(ResponseHeader header) {
            registryTimeMillis = Math.max(registryTimeMillis, header.getRegistryTimeMillis());
        }
    }
}
