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
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/**
 * A latency baseline: a gRPC server that only echoes a registration request, called over the same kind of connection as the nodes. It
 * measures the overhead of gRPC and the machine without any registry work. Runs in this process, so it needs no separate startup.
 */
final class EchoBaseline implements AutoCloseable {
    private static final MethodDescriptor<RegisterRequest, RegisterRequest> METHOD =
            MethodDescriptor.<RegisterRequest, RegisterRequest>newBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName("bench.Echo", "Echo"))
                    .setRequestMarshaller(ProtoUtils.marshaller(RegisterRequest.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(RegisterRequest.getDefaultInstance()))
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
        try {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .directExecutor()
                    .addService(service)
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channels = new GrpcChannels(List.of("127.0.0.1:" + server.getPort()), 1);
    }

    /** Starts an echo call. Exactly one of the two callbacks is invoked. */
    void call(RegisterRequest request, Runnable onResponse, Consumer<String> onFailure) {
        UnaryCalls.call(channels.forIndex(0), METHOD, request, same -> onResponse.run(), onFailure);
    }

    @Override
    public void close() {
        channels.close();
        server.shutdownNow();
    }
}
