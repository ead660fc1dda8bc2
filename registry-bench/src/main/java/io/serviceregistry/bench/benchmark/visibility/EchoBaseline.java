package io.serviceregistry.bench.benchmark.visibility;

import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.testkit.Unchecked;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A latency baseline: a gRPC server that only echoes a registration request, called over the same kind of connection as the nodes. It
 * measures the overhead of gRPC and the machine without any registry work. Runs in this process, so it needs no separate startup.
 */
final class EchoBaseline implements AutoCloseable {
    private static final MethodDescriptor.Marshaller<RegisterRequest> MARSHALLER =
            ProtoUtils.marshaller(RegisterRequest.getDefaultInstance());
    private static final MethodDescriptor<RegisterRequest, RegisterRequest> METHOD =
            RegistrationServiceGrpc.getRegisterMethod().toBuilder(MARSHALLER, MARSHALLER)
                    .setFullMethodName("bench.Echo/Echo")
                    .build();

    private final Server server;
    private final GrpcChannels channels;

    /** Starts the echo server on a free loopback port. */
    EchoBaseline() {
        ServerServiceDefinition service = ServerServiceDefinition.builder("bench.Echo")
                .addMethod(METHOD, ServerCalls.asyncUnaryCall((request, observer) -> {
                    observer.onNext(request);
                    observer.onCompleted();
                }))
                .build();
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = Unchecked.get(NettyServerBuilder.forAddress(address)
                .directExecutor()
                .addService(service)
                .build()::start);
        channels = new GrpcChannels(List.of("127.0.0.1:" + server.getPort()), 1);
    }

    CompletableFuture<?> call(RegisterRequest request) {
        return UnaryCalls.start(channels.forIndex(0), METHOD, request);
    }

    @Override
    public void close() {
        channels.close();
        server.shutdownNow();
    }
}
