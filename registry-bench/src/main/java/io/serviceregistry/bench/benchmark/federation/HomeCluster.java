package io.serviceregistry.bench.benchmark.federation;

import io.grpc.Channel;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.cluster.TwoDatacenters;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.ListRemotesRequest;
import io.serviceregistry.proto.v1.MirrorState;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.Remote;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** A running cluster that is the home of the namespace with its name, and the connections of the load generator to it. */
final class HomeCluster implements AutoCloseable {
    /** The prefix of the service names, which are the same in both clusters. */
    static final String SERVICE_PREFIX = "service";

    private static final int CONNECTIONS_PER_NODE = 2;
    private static final LeasePolicy LEASE = LeasePolicy.newBuilder()
            .setTtlMillis(Duration.ofHours(1).toMillis())
            .build();

    private final RegistryCluster cluster;
    private final GrpcChannels channels;

    HomeCluster(RegistryCluster cluster) {
        this.cluster = cluster;
        this.channels = new GrpcChannels(cluster.addresses(), CONNECTIONS_PER_NODE);
    }

    RegistryCluster cluster() {
        return cluster;
    }

    /** Returns the id of the cluster, which is also the name of its namespace. */
    String name() {
        return cluster.id();
    }

    int nodes() {
        return cluster.ids().size();
    }

    /** Returns a channel. Consecutive indexes map to different nodes. */
    Channel channel(int index) {
        return channels.forIndex(index);
    }

    /** Returns the settings with which the other cluster knows this one as the home of its namespace. */
    Remote.Builder link() {
        return TwoDatacenters.linkTo(cluster).addHomeNamespaces(name());
    }

    CompletableFuture<RegisterResponse> register(InstanceNameGenerator.Name name) {
        InstanceSpec.Builder spec = BenchmarkInstanceData.of(name).setLease(LEASE);
        spec.getKeyBuilder().setNamespace(name());
        return UnaryCalls.start(
                channel((int) name.number()),
                RegistrationServiceGrpc.getRegisterMethod(),
                RegisterRequest.newBuilder().setInstance(spec).build());
    }

    /** Returns the median of the nodes' used heap after a full garbage collection. */
    double heapBytes() {
        return PairedComparison.median(cluster.ids().stream()
                .map(id -> (double) cluster.jcmd(id).heapBytesInUse())
                .toList());
    }

    /** Returns the CPU time that all nodes have used so far. */
    long cpuMicros() {
        return cluster.ids().stream().mapToLong(cluster::cpuMicros).sum();
    }

    /** Returns the number of local instances. */
    long instances() {
        return highest(StatusResponse::getInstances);
    }

    long commitIndex() {
        return highest(StatusResponse::getCommitIndex);
    }

    private long highest(ToLongFunction<StatusResponse> figure) {
        return cluster.ids().stream()
                .map(cluster::status)
                .mapToLong(figure)
                .max()
                .orElseThrow();
    }

    /** Waits until the mirror of a namespace has this many instances on every node. */
    void awaitMirrors(String namespace, long size) {
        for (int node = 0; node < nodes(); node++) {
            Channel channel = channel(node);
            Polling.await(
                    "the mirror of " + namespace,
                    Polling.TIMEOUT,
                    Duration.ofMillis(25),
                    () -> UnaryCalls.start(
                                    channel,
                                    FederationServiceGrpc.getListRemotesMethod(),
                                    ListRemotesRequest.getDefaultInstance())
                            .join()
                            .getRemotesList()
                            .stream()
                            .flatMap(remote -> remote.getMirrorsList().stream())
                            .anyMatch(mirror -> mirror.getNamespace().equals(namespace)
                                    && mirror.getState() != MirrorState.MIRROR_STATE_SYNCING
                                    && mirror.getInstances() == size));
        }
    }

    @Override
    public void close() {
        channels.close();
    }
}
