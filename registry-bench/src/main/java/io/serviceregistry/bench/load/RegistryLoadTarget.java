package io.serviceregistry.bench.load;

import io.grpc.Channel;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.LoadTarget.RenewalStream;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Generates load on this project's service registry over gRPC. Like the client library, each registering caller has its own client id and
 * sends request ids, and renewals use the {@code KeepAlive} stream.
 */
public final class RegistryLoadTarget implements LoadTarget {

    private static final int REMOVING_CALLERS = 128;

    private final GrpcChannels channels;
    private final String namespace;
    private final LeasePolicy lease;
    private final long seed;
    private final AtomicLong revision = new AtomicLong();
    private final AtomicLong registryTimeMillis = new AtomicLong();
    private volatile boolean removing;

    /**
     * Creates a target with plaintext connections to the given nodes.
     *
     * @param ttl the TTL of the leases; instances are removed as soon as their leases expire
     * @param seed the random seed that selects the services to look up
     */
    public RegistryLoadTarget(List<String> addresses, int connectionsPerNode, Duration ttl, long seed) {
        this(addresses, ClientCredentials.NONE, connectionsPerNode, ttl, Duration.ZERO, seed);
    }

    /** Creates a target with credentials, whose instances are removed {@code removeAfter} after their leases expire. */
    public RegistryLoadTarget(
            List<String> addresses,
            ClientCredentials credentials,
            int connectionsPerNode,
            Duration ttl,
            Duration removeAfter,
            long seed) {
        this(addresses, credentials, "", connectionsPerNode, ttl, removeAfter, seed);
    }

    /** Creates a target whose instances are in the given namespace. */
    public RegistryLoadTarget(
            List<String> addresses,
            ClientCredentials credentials,
            String namespace,
            int connectionsPerNode,
            Duration ttl,
            Duration removeAfter,
            long seed) {
        this.namespace = namespace;
        this.channels = new GrpcChannels(addresses, credentials, connectionsPerNode);
        this.lease = LeasePolicy.newBuilder()
                .setTtlMillis(ttl.toMillis())
                .setRemoveAfterMillis(removeAfter.toMillis())
                .build();
        this.seed = seed;
    }

    @Override
    public SimulatedLoadClient registerCaller(int index, InstanceNameGenerator names, LongConsumer leases) {
        Channel channel = channels.forIndex(index);
        String client = UUID.randomUUID().toString();
        AtomicLong lastSequence = new AtomicLong();
        return completion -> {
            if (removing) {
                completion.onFailure("STOPPED");
                return;
            }
            InstanceSpec.Builder instance =
                    BenchmarkInstanceData.of(names.next()).setLease(lease);
            instance.getKeyBuilder().setNamespace(namespace);
            long sequence = lastSequence.incrementAndGet();
            RegisterRequest request = RegisterRequest.newBuilder()
                    .setRequestId(RequestId.newBuilder()
                            .setClientId(client)
                            .setSequence(sequence)
                            .setLowestUnanswered(sequence)
                            .setIssuedAtMillis(registryTimeMillis.get()))
                    .setInstance(instance)
                    .build();
            UnaryCalls.call(channel, RegistrationServiceGrpc.getRegisterMethod(), request, completion, response -> {
                observe(response.getHeader());
                leases.accept(response.getLeaseId());
                completion.onSuccess(1);
            });
        };
    }

    @Override
    public RenewalStream renewalStream(int index) {
        PipelinedStream<KeepAliveRequest, KeepAliveResponse> stream =
                new PipelinedStream<>(channels.forIndex(index), RegistrationServiceGrpc.getKeepAliveMethod());
        return leaseIds -> {
            KeepAliveRequest.Builder request = KeepAliveRequest.newBuilder();
            Arrays.stream(leaseIds).forEach(request::addLeaseIds);
            return stream.caller(request.build(), (response, completion) -> {
                if (response.getErrorValue() != 0) {
                    completion.onFailure(response.getError().name().replace("ERROR_REASON_", ""));
                } else if (response.getExceptionsCount() > 0) {
                    completion.onFailure(response.getExceptions(0).getStatus().name());
                } else {
                    completion.onSuccess(leaseIds.length);
                }
            });
        };
    }

    @Override
    public SimulatedLoadClient lookupCaller(int index, InstanceNameGenerator names, int services, ReadMode freshness) {
        ReadOptions.Builder read = ReadOptions.newBuilder();
        switch (freshness) {
            case LINEARIZABLE -> read.setConsistency(Consistency.CONSISTENCY_LINEARIZABLE);
            case AT_LEAST ->
                read.setConsistency(Consistency.CONSISTENCY_AT_LEAST).setMinRevision(revision.get());
            case LOCAL -> read.setConsistency(Consistency.CONSISTENCY_LOCAL);
        }
        DiscoverRequest.Builder template =
                DiscoverRequest.newBuilder().setNamespace(namespace).setRead(read);
        DiscoverRequest[] requests = new DiscoverRequest[services];
        Arrays.setAll(requests, i -> template.setService(names.service(i)).build());
        SplittableRandom order = new SplittableRandom(seed + index);
        Channel channel = channels.forIndex(index);
        return completion -> UnaryCalls.call(
                channel,
                DiscoveryServiceGrpc.getDiscoverMethod(),
                requests[order.nextInt(services)],
                completion,
                response -> completion.onLookup(response.getInstancesCount()));
    }

    /**
     * Stops all registrations, and deregisters every instance that {@code names} has named, including those whose registration failed.
     * Repeats failed calls for as long as others succeed, as under a rate limit.
     *
     * @return the number of instances that may remain
     */
    public synchronized int deregisterAll(InstanceNameGenerator names) {
        if (removing) {
            return 0;
        }
        removing = true;
        Queue<Long> remaining = new ConcurrentLinkedQueue<>(
                LongStream.range(0, names.count()).boxed().toList());
        for (int before = Integer.MAX_VALUE; !remaining.isEmpty() && remaining.size() < before; ) {
            before = remaining.size();
            LoadDriver.runCalls(
                    SimulatedLoadClient.copies(
                            Math.min(REMOVING_CALLERS, before), call -> deregisterNext(names, remaining)),
                    LoadDriver.CLOSED_LOOP,
                    before);
        }
        return remaining.size();
    }

    private CompletableFuture<?> deregisterNext(InstanceNameGenerator names, Queue<Long> remaining) {
        long number = remaining.remove();
        InstanceNameGenerator.Name name = names.nameOf(number);
        DeregisterRequest.Builder request = DeregisterRequest.newBuilder();
        request.getKeyBuilder()
                .setNamespace(namespace)
                .setService(name.service())
                .setInstanceId(name.id());
        // Asynchronous, because the callback starts the next call.
        return UnaryCalls.start(
                        channels.forIndex((int) number), RegistrationServiceGrpc.getDeregisterMethod(), request.build())
                .handleAsync((response, failure) -> {
                    if (failure != null
                            && !GrpcErrorDetailsReader.reason(failure).equals("INSTANCE_NOT_FOUND")) {
                        remaining.add(number);
                        throw new CompletionException(failure);
                    }
                    return number;
                });
    }

    @Override
    public void close() {
        channels.close();
    }

    private void observe(ResponseHeader header) {
        revision.accumulateAndGet(header.getRevision(), Math::max);
        registryTimeMillis.accumulateAndGet(header.getRegistryTimeMillis(), Math::max);
    }
}
