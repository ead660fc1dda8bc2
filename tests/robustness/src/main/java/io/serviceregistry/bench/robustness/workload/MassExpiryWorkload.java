package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/** Leases for a mass expiry: ten per service, all renewed once at the same time and never again. */
public final class MassExpiryWorkload {
    /** The removal delay of the instances, which is shorter than the scenario's self-preservation period. */
    public static final Duration REMOVE_AFTER = Duration.ofSeconds(5);

    private static final int CONNECTIONS_PER_NODE = 2;
    private static final int BATCH_SIZE = 10_000; // the maximum number of leases per renewal request
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private final InstanceNameGenerator names = new InstanceNameGenerator("dying");
    private final Duration ttl;
    private final long[] leases;
    private long firstExpiryMillis;
    private long lastExpiryMillis;

    public MassExpiryWorkload(int count, Duration ttl, List<String> addresses, long seed) {
        this.ttl = ttl;
        try (RegistryLoadTarget target = new RegistryLoadTarget(
                addresses, ClientCredentials.NONE, CONNECTIONS_PER_NODE, ttl, REMOVE_AFTER, seed)) {
            leases = target.preload(names, count);
        }
    }

    public int count() {
        return leases.length;
    }

    /** Renews all leases one last time, and records when they will expire. */
    public void renewForTheLastTime(SingleNodeClient node) {
        firstExpiryMillis = Long.MAX_VALUE;
        for (int from = 0; from < leases.length; from += BATCH_SIZE) {
            RenewRequest.Builder request = RenewRequest.newBuilder();
            Arrays.stream(leases, from, Math.min(leases.length, from + BATCH_SIZE))
                    .forEach(request::addLeaseIds);
            RenewResponse response = node.call(RegistrationServiceGrpc.getRenewMethod(), request.build(), CALL_TIMEOUT)
                    .join();
            long expiryMillis = response.getHeader().getRegistryTimeMillis() + ttl.toMillis();
            firstExpiryMillis = Math.min(firstExpiryMillis, expiryMillis);
            lastExpiryMillis = Math.max(lastExpiryMillis, expiryMillis);
        }
    }

    /** Returns the registry time at which the first lease is due to expire. */
    public long firstExpiryMillis() {
        return firstExpiryMillis;
    }

    /** Returns the registry time at which the last lease is due to expire. */
    public long lastExpiryMillis() {
        return lastExpiryMillis;
    }

    /** Queries a node for the healthy instances of a random one of these services. */
    public DiscoverResponse discoverRandomService(SingleNodeClient node, RandomGenerator random) {
        DiscoverRequest request = DiscoverRequest.newBuilder()
                .setService(names.service(random.nextInt(leases.length / InstanceNameGenerator.PER_SERVICE)))
                .build();
        return node.call(DiscoveryServiceGrpc.getDiscoverMethod(), request, CALL_TIMEOUT)
                .join();
    }

    /** Returns true if a response has all instances of the service, each expired and marked as retained by self-preservation. */
    public static boolean isFullyPreserved(DiscoverResponse response) {
        return response.getHeld()
                && response.getInstancesCount() == InstanceNameGenerator.PER_SERVICE
                && response.getInstancesList().stream()
                        .allMatch(instance ->
                                instance.getHeld() && instance.getStatus() == EffectiveStatus.EFFECTIVE_STATUS_LAPSED);
    }
}
