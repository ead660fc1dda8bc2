package io.serviceregistry.bench.benchmark.compare;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.testkit.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A baseline for the maximum lookup throughput on this machine: three minimal gRPC servers that reply to every {@code Discover} call with
 * the bytes of one real response.
 */
record EchoBaselineCluster(List<ServerProcess> processes, List<String> addresses) implements BenchmarkedCluster {
    /** Starts servers that replay the registry's response for {@code service}, and waits until all of them respond. */
    static EchoBaselineCluster of(BenchmarkClusterFactory testbed, LaunchedRegistryCluster registry, String service) {
        var request = DiscoverRequest.newBuilder().setService(service).build();
        String response =
                Base64.getEncoder().encodeToString(discover(registry.addresses().get(0), request));
        String classPath = System.getProperty("java.class.path", "");
        Path directory = testbed.newDirectory("echo");
        List<ServerProcess> processes = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (int port : FreePorts.find(3)) {
            String main = EchoBaselineCluster.class.getName();
            List<String> command = testbed.java().commandFor(classPath, main, Integer.toString(port), response);
            processes.add(ServerProcess.start("echo", command, directory, directory.resolve(port + ".log")));
            addresses.add("127.0.0.1:" + port);
        }
        addresses.forEach(address -> discover(address, request));
        return new EchoBaselineCluster(processes, addresses);
    }

    private static byte[] discover(String address, DiscoverRequest request) {
        try (GrpcChannels channels = new GrpcChannels(List.of(address), 1)) {
            return DiscoveryServiceGrpc.newBlockingStub(channels.forIndex(0))
                    .withWaitForReady()
                    .withDeadlineAfter(2, TimeUnit.MINUTES)
                    .discover(request)
                    .toByteArray();
        }
    }

    @Override
    public String name() {
        return "echo";
    }

    @Override
    public LoadTarget target(long seed) {
        return new RegistryLoadTarget(addresses, CONNECTIONS_PER_NODE, TTL, seed);
    }

    /** Runs one echo server. The arguments are the port and the Base64-encoded response. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        byte[] response = Base64.getDecoder().decode(arguments[1]);
        ServerServiceDefinition service = ServerServiceDefinition.builder(DiscoveryServiceGrpc.SERVICE_NAME)
                .addMethod(
                        DiscoveryServiceGrpc.getDiscoverMethod().toBuilder(new RawMarshaller(), new RawMarshaller())
                                .build(),
                        ServerCalls.asyncUnaryCall((request, observer) -> {
                            observer.onNext(response);
                            observer.onCompleted();
                        }))
                .build();
        NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])))
                .directExecutor()
                // A fixed window disables BDP pings, as on a registry node.
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .addService(service)
                .build()
                .start()
                .awaitTermination();
    }

    /** A gRPC marshaller that sends raw bytes and discards incoming messages. */
    private static final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] bytes) {
            return new ByteArrayInputStream(bytes);
        }

        @Override
        public byte[] parse(InputStream request) {
            return new byte[0];
        }
    }
}
