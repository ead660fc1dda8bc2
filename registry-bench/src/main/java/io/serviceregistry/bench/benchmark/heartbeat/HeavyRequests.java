package io.serviceregistry.bench.benchmark.heartbeat;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.DeleteKeyRequest;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.InstanceGroup;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.proto.v1.TransactRequest;
import io.serviceregistry.proto.v1.UndrainRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** The requests of the heartbeat benchmark. Each takes its number within the workload, which also selects the node. Thread-safe. */
final class HeavyRequests {
    static final int KEYS_PER_BATCH = 50;

    /** With the large key, these batches fill 99.9% of the default key limit and 98% of the default size limit. */
    static final int KEY_BATCHES = 999;

    /** The sessions, each of which has two batches of keys. */
    static final int SESSIONS = 200;

    private static final String PREFIX = "config/";
    private static final String ZONE = "zone-a";
    private static final ByteString VALUE = ByteString.copyFrom(new byte[625]);
    private static final ByteString LARGEST_VALUE = ByteString.copyFrom(new byte[512 << 10]);
    private static final int MAX_LEASES_PER_RENEWAL = 10_000;
    private static final long TTL_MILLIS = Duration.ofHours(1).toMillis();

    private final GrpcChannels channels;
    private final AtomicLongArray leases;
    private final AtomicLongArray sessions = new AtomicLongArray(SESSIONS);

    HeavyRequests(GrpcChannels channels, int instances) {
        this.channels = channels;
        this.leases = new AtomicLongArray(instances);
    }

    /** Registers an instance. All are in one zone, half of them in one service, and the others in services of 100. */
    CompletableFuture<?> register(int number) {
        String service = number % 2 == 0 ? "large" : "small-" + number / 200;
        InstanceSpec.Builder instance = BenchmarkInstanceData.of(
                        new InstanceNameGenerator.Name(service, "i-" + number, number))
                .setZone(ZONE);
        instance.getLeaseBuilder().setTtlMillis(TTL_MILLIS);
        return call(
                        number,
                        RegistrationServiceGrpc.getRegisterMethod(),
                        RegisterRequest.newBuilder().setInstance(instance).build())
                .thenAccept(response -> leases.set(number, response.getLeaseId()));
    }

    long firstLease() {
        return leases.get(0);
    }

    CompletableFuture<?> renewMany(int number) {
        int count = Math.min(MAX_LEASES_PER_RENEWAL, leases.length());
        int first = number % (leases.length() / count) * count;
        RenewRequest.Builder request = RenewRequest.newBuilder();
        IntStream.range(first, first + count).forEach(i -> request.addLeaseIds(leases.get(i)));
        return call(number, RegistrationServiceGrpc.getRenewMethod(), request.build());
    }

    CompletableFuture<?> openSession(int number) {
        return call(
                        number,
                        LockServiceGrpc.getOpenSessionMethod(),
                        OpenSessionRequest.newBuilder()
                                .setName("bench")
                                .setTtlMillis(TTL_MILLIS)
                                .build())
                .thenAccept(
                        response -> sessions.set(number, response.getSession().getId()));
    }

    CompletableFuture<?> closeSession(int number) {
        return call(
                number,
                LockServiceGrpc.getCloseSessionMethod(),
                CloseSessionRequest.newBuilder()
                        .setSessionId(sessions.get(number))
                        .build());
    }

    /** Writes a batch of keys. If {@code ephemeral}, the first batches are attached to the sessions. */
    CompletableFuture<?> writeKeys(int number, boolean ephemeral) {
        TransactRequest.Builder request = TransactRequest.newBuilder();
        long session = ephemeral && number / 2 < SESSIONS ? sessions.get(number / 2) : 0;
        for (int i = 0; i < KEYS_PER_BATCH; i++) {
            request.addWritesBuilder()
                    .setKey(PREFIX + number + '/' + i)
                    .setValue(VALUE)
                    .setSessionId(session);
        }
        return call(number, KeyValueServiceGrpc.getTransactMethod(), request.build());
    }

    CompletableFuture<?> writeLargestValue(int number) {
        return call(
                number,
                KeyValueServiceGrpc.getPutKeyMethod(),
                PutKeyRequest.newBuilder()
                        .setKey("large")
                        .setValue(LARGEST_VALUE)
                        .build());
    }

    CompletableFuture<?> listKeys(int number) {
        return call(
                number,
                KeyValueServiceGrpc.getListKeysMethod(),
                ListKeysRequest.newBuilder().setPageSize(1_000).build());
    }

    /** Deletes all keys in a transaction that then fails, because it uses an unknown session. */
    CompletableFuture<?> deleteKeysAndFail(int number) {
        TransactRequest.Builder request = TransactRequest.newBuilder();
        request.addDeletionsBuilder().setKey(PREFIX).setPrefix(true);
        request.addWritesBuilder().setKey("owner").setSessionId(1);
        return call(number, KeyValueServiceGrpc.getTransactMethod(), request.build());
    }

    CompletableFuture<?> deleteKeys(int number) {
        return call(
                number,
                KeyValueServiceGrpc.getDeleteKeyMethod(),
                DeleteKeyRequest.newBuilder().setKey(PREFIX).setPrefix(true).build());
    }

    /** Drains the host of one instance unless that would empty a service, and then undrains it, as a patch run does. */
    CompletableFuture<?> drainHost(int number) {
        InstanceGroup host = InstanceGroup.newBuilder()
                .setAllNamespaces(true)
                .setHost(BenchmarkInstanceData.address(number % leases.length()))
                .build();
        DrainRequest drain = DrainRequest.newBuilder()
                .setGroup(host)
                .setOwner("bench")
                .setIfAvailable(true)
                .build();
        return call(number, TrafficServiceGrpc.getDrainMethod(), drain)
                .thenCompose(drained -> call(
                        number,
                        TrafficServiceGrpc.getUndrainMethod(),
                        UndrainRequest.newBuilder().setGroup(host).build()));
    }

    CompletableFuture<?> overrideService(int number) {
        SetOverrideRequest.Builder request = override(number, EffectiveStatus.EFFECTIVE_STATUS_DRAINING);
        request.getServiceBuilder().setService("large");
        return call(number, AdminServiceGrpc.getSetOverrideMethod(), request.build());
    }

    /** Uses a worse status than {@link #overrideService}, so that it takes effect on every instance. */
    CompletableFuture<?> overrideZone(int number) {
        SetOverrideRequest.Builder request = override(number, EffectiveStatus.EFFECTIVE_STATUS_DOWN);
        request.getZoneBuilder().setZone(ZONE);
        return call(number, AdminServiceGrpc.getSetOverrideMethod(), request.build());
    }

    /** Each override has another reason, so it changes every instance of its scope again. */
    private static SetOverrideRequest.Builder override(int number, EffectiveStatus status) {
        return SetOverrideRequest.newBuilder()
                .setStatus(status)
                .setOwner("bench")
                .setReason("request " + number);
    }

    private <Q, R> CompletableFuture<R> call(int number, MethodDescriptor<Q, R> method, Q request) {
        return UnaryCalls.start(channels.forIndex(number), method, request);
    }
}
