package io.serviceregistry.bench.benchmark.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.serviceregistry.bench.etcd.KVGrpc;
import io.serviceregistry.bench.etcd.LeaseGrantRequest;
import io.serviceregistry.bench.etcd.LeaseGrpc;
import io.serviceregistry.bench.etcd.PutRequest;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.UnaryCalls;
import java.util.concurrent.CompletableFuture;

/**
 * Uses etcd's {@code Put} method, and its lock service with one lease per contender. That service runs the mutex of etcd's concurrency
 * package inside the server. The benchmark needs only four fields of its messages, and addresses them by number.
 */
record EtcdLockAndKeyTarget(GrpcChannels channels) implements LockAndKeyTarget {
    private static final ByteString VALUE_BYTES = ByteString.copyFromUtf8(VALUE);
    private static final MethodDescriptor<Empty, Empty> LOCK_METHOD = lockService("Lock");
    private static final MethodDescriptor<Empty, Empty> UNLOCK_METHOD = lockService("Unlock");
    private static final int LOCK_REQUEST_NAME = 1;
    private static final int LOCK_REQUEST_LEASE = 2;
    private static final int LOCK_RESPONSE_KEY = 2;
    private static final int UNLOCK_REQUEST_KEY = 1;

    @Override
    public Contender contender(int index) {
        Channel channel = channels.forIndex(index);
        var grant = LeaseGrantRequest.newBuilder().setTTL(BenchmarkedCluster.TTL.toSeconds());
        var granted = UnaryCalls.start(channel, LeaseGrpc.getLeaseGrantMethod(), grant.build());
        Empty lock = message(UnknownFieldSet.newBuilder()
                .addField(
                        LOCK_REQUEST_NAME,
                        Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFromUtf8(LOCK))
                                .build())
                .addField(
                        LOCK_REQUEST_LEASE,
                        Field.newBuilder().addVarint(granted.join().getID()).build()));
        return new Contender() {
            private volatile Field heldKey = Field.getDefaultInstance();

            @Override
            public CompletableFuture<?> acquire() {
                return UnaryCalls.start(channel, LOCK_METHOD, lock)
                        .thenAccept(response ->
                                heldKey = response.getUnknownFields().getField(LOCK_RESPONSE_KEY));
            }

            @Override
            public CompletableFuture<?> release() {
                Empty unlock = message(UnknownFieldSet.newBuilder().addField(UNLOCK_REQUEST_KEY, heldKey));
                return UnaryCalls.start(channel, UNLOCK_METHOD, unlock);
            }
        };
    }

    @Override
    public KeyWriter writer(int index) {
        Channel channel = channels.forIndex(index);
        return key -> {
            var put =
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(VALUE_BYTES);
            return UnaryCalls.start(channel, KVGrpc.getPutMethod(), put.build());
        };
    }

    @Override
    public void close() {
        channels.close();
    }

    private static MethodDescriptor<Empty, Empty> lockService(String method) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("v3lockpb.Lock/" + method)
                .build();
    }

    private static Empty message(UnknownFieldSet.Builder fields) {
        return Empty.newBuilder().setUnknownFields(fields.build()).build();
    }
}
