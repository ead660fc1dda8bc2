package io.serviceregistry.bench.benchmark.fleet;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.benchmark.compare.EtcdLoadTarget;
import io.serviceregistry.bench.etcd.Event;
import io.serviceregistry.bench.etcd.KVGrpc;
import io.serviceregistry.bench.etcd.KeyValue;
import io.serviceregistry.bench.etcd.LeaseGrantRequest;
import io.serviceregistry.bench.etcd.LeaseGrpc;
import io.serviceregistry.bench.etcd.LeaseKeepAliveRequest;
import io.serviceregistry.bench.etcd.LeaseKeepAliveResponse;
import io.serviceregistry.bench.etcd.RangeRequest;
import io.serviceregistry.bench.etcd.WatchGrpc;
import io.serviceregistry.bench.etcd.WatchRequest;
import io.serviceregistry.bench.etcd.WatchResponse;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.testkit.Unchecked;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Uses etcd as its Go client does: calls wait for a connection, one stream carries the renewals, and another all watches. A watch lists
 * its service first, and resumes from its last revision. Confined to the host's event loop, except for the volatile fields.
 */
final class EtcdFleetClient implements FleetClient {
    private static final CallOptions WAIT_FOR_READY = CallOptions.DEFAULT.withWaitForReady();
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(10);
    private static final long RETRY_MILLIS = 500;

    private static final class WatchedService {
        final RangeRequest range;
        final int expectedInstances;
        final Set<String> instances = new HashSet<>();
        long revision;
        boolean following;

        WatchedService(String name, int expectedInstances) {
            this.range = EtcdLoadTarget.instancesOf(name).build();
            this.expectedInstances = expectedInstances;
        }
    }

    private final FleetHost host;
    private final List<InetSocketAddress> members;
    private final ManagedChannel channel;
    private final InstanceNameGenerator.Name name;
    private final FleetLosses losses;
    private final List<WatchedService> services = new ArrayList<>();
    private final AtomicLong renewals = new AtomicLong();
    private @Nullable ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewalStream;
    private long leaseId;
    private volatile boolean synced;
    private volatile int node = -1;

    EtcdFleetClient(
            FleetHost host,
            BenchmarkedGrpcCluster cluster,
            FleetLayout layout,
            FleetLosses losses,
            boolean oneConnection) {
        this.host = host;
        this.losses = losses;
        members = cluster.addresses().stream()
                .map(address -> URI.create("//" + address))
                .map(uri -> new InetSocketAddress(uri.getHost(), uri.getPort()))
                .toList();
        channel = EtcdFleetChannel.open(host, members, cluster.credentials(), oneConnection);
        name = layout.instanceOf(host.index());
        layout.watchedBy(host.index()).forEach((service, size) -> services.add(new WatchedService(service, size)));
    }

    @Override
    public CompletableFuture<Void> start() {
        return CompletableFuture.runAsync(
                () -> {
                    register();
                    services.forEach(this::list);
                },
                host.loop());
    }

    @Override
    public long renewals() {
        return renewals.get();
    }

    @Override
    public boolean isSynced() {
        return synced;
    }

    @Override
    public int node() {
        return node;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        Unchecked.run(() -> channel.awaitTermination(5, TimeUnit.SECONDS));
    }

    private void register() {
        var grant = LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
        call(LeaseGrpc.getLeaseGrantMethod(), grant, granted -> {
            leaseId = granted.getID();
            call(KVGrpc.getPutMethod(), EtcdLoadTarget.put(name, leaseId), stored -> keepAlive());
        });
    }

    private void keepAlive() {
        var request = LeaseKeepAliveRequest.newBuilder().setID(leaseId).build();
        var stream = channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), WAIT_FOR_READY);
        renewalStream = stream;
        listen(
                stream,
                response -> {
                    if (response.getTTL() <= 0) {
                        renewalStream = null;
                        stream.cancel("the lease has expired", null);
                        onExpired();
                        return;
                    }
                    renewals.incrementAndGet();
                    after(FleetClient.renewalDelayMillis(), () -> {
                        if (stream.equals(renewalStream)) {
                            stream.sendMessage(request);
                        }
                    });
                },
                status -> {
                    if (stream.equals(renewalStream)) {
                        renewalStream = null;
                        after(RETRY_MILLIS, this::keepAlive);
                    }
                });
        stream.sendMessage(request);
    }

    private void onExpired() {
        losses.recordExpiry(name.id());
        register();
    }

    private void list(WatchedService service) {
        call(KVGrpc.getRangeMethod(), service.range, response -> {
            service.revision = response.getHeader().getRevision();
            response.getKvsList().forEach(entry -> service.instances.add(instanceId(entry)));
            if (services.stream().allMatch(each -> each.revision > 0)) {
                watch();
            }
        });
    }

    private void watch() {
        var stream = channel.newCall(WatchGrpc.getWatchMethod(), WAIT_FOR_READY);
        listen(
                stream,
                response -> {
                    node = members.indexOf(stream.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                    apply(response);
                },
                status -> {
                    services.forEach(service -> service.following = false);
                    synced = false;
                    node = -1;
                    after(RETRY_MILLIS, this::watch);
                });
        for (int i = 0; i < services.size(); i++) {
            WatchedService service = services.get(i);
            WatchRequest.Builder request = WatchRequest.newBuilder();
            request.getCreateRequestBuilder()
                    .setWatchId(i + 1L)
                    .setKey(service.range.getKey())
                    .setRangeEnd(service.range.getRangeEnd())
                    .setStartRevision(service.revision + 1);
            stream.sendMessage(request.build());
        }
    }

    private void apply(WatchResponse response) {
        WatchedService service = services.get((int) response.getWatchId() - 1);
        service.following = !response.getCanceled();
        for (Event event : response.getEventsList()) {
            service.revision = event.getKv().getModRevision();
            String id = instanceId(event.getKv());
            if (event.getType() == Event.EventType.DELETE) {
                service.instances.remove(id);
                losses.recordLeft(id);
            } else {
                service.instances.add(id);
            }
        }
        synced = services.stream().allMatch(each -> each.following && each.instances.size() == each.expectedInstances);
    }

    /** Repeats a call until it succeeds, or until etcd reports that the lease in the request has expired. */
    private <Q, R> void call(MethodDescriptor<Q, R> method, Q request, Consumer<R> onSuccess) {
        ClientCall<Q, R> call = channel.newCall(method, WAIT_FOR_READY.withDeadlineAfter(CALL_DEADLINE));
        List<R> responses = new ArrayList<>();
        listen(call, responses::add, status -> {
            if (status.isOk()) {
                onSuccess.accept(responses.get(0));
            } else if (status.getCode() == Status.Code.NOT_FOUND) {
                onExpired();
            } else {
                after(ThreadLocalRandom.current().nextLong(2 * RETRY_MILLIS), () -> call(method, request, onSuccess));
            }
        });
        call.sendMessage(request);
        call.halfClose();
    }

    private void after(long delayMillis, Runnable task) {
        host.scheduleMillis(delayMillis, () -> {
            if (!channel.isShutdown()) {
                task.run();
            }
        });
    }

    private static <R> void listen(ClientCall<?, R> call, Consumer<R> messages, Consumer<Status> closed) {
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        messages.accept(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.accept(status);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    private static String instanceId(KeyValue entry) {
        String key = entry.getKey().toStringUtf8();
        return key.substring(key.lastIndexOf('/') + 1);
    }
}
