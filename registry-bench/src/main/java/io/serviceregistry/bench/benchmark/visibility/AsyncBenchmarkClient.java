package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.cluster.RaftRoleSnapshot.Node;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An asynchronous client for the instances of one namespace, with one connection per node and an explicit node for each call. Calls
 * complete on the connection's event loop.
 */
record AsyncBenchmarkClient(List<Node> nodes, String namespace, GrpcChannels channels) implements AutoCloseable {
    /** Creates a client whose methods identify a node by its index in {@code nodes}. */
    AsyncBenchmarkClient(List<Node> nodes, String namespace) {
        this(
                nodes,
                namespace,
                new GrpcChannels(nodes.stream().map(Node::address).toList(), 1));
    }

    /** Returns a registration request. It has no request id because it is never retried. */
    RegisterRequest registration(InstanceNameGenerator.Name name, Duration ttl, Duration removeAfter) {
        InstanceSpec.Builder instance = BenchmarkInstanceData.of(name);
        instance.getLeaseBuilder().setTtlMillis(ttl.toMillis()).setRemoveAfterMillis(removeAfter.toMillis());
        instance.getKeyBuilder().setNamespace(namespace);
        return RegisterRequest.newBuilder().setInstance(instance).build();
    }

    CompletableFuture<?> register(int node, RegisterRequest request) {
        return UnaryCalls.start(channels.forIndex(node), RegistrationServiceGrpc.getRegisterMethod(), request);
    }

    /** Looks up the instance's service on a node, and reports whether the response contains the instance. */
    CompletableFuture<Boolean> lookUp(int node, InstanceNameGenerator.Name name, Consistency consistency) {
        var request = DiscoverRequest.newBuilder().setNamespace(namespace).setService(name.service());
        request.getReadBuilder().setConsistency(consistency);
        return UnaryCalls.start(channels.forIndex(node), DiscoveryServiceGrpc.getDiscoverMethod(), request.build())
                .thenApply(response -> response.getInstancesList().stream()
                        .anyMatch(instance ->
                                instance.getSpec().getKey().getInstanceId().equals(name.id())));
    }

    @Override
    public void close() {
        channels.close();
    }
}
