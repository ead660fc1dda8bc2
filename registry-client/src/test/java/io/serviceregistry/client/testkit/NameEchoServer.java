package io.serviceregistry.client.testkit;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A gRPC server on loopback whose only method returns the server's name. It stands in for an instance of an application service. */
public final class NameEchoServer implements AutoCloseable {

    private static final MethodDescriptor<String, String> WHO = MethodDescriptor.<String, String>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Named/Who")
            .setRequestMarshaller(new Text())
            .setResponseMarshaller(new Text())
            .build();

    private static final Duration TIMEOUT = Duration.ofSeconds(30); // default deadline of a call

    private final Server server;
    private volatile boolean hung;

    /** Starts the server on a free port. */
    public NameEchoServer(String name) {
        try {
            server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                    .addService(ServerServiceDefinition.builder("test.Named")
                            .addMethod(WHO, ServerCalls.asyncUnaryCall((request, response) -> {
                                if (!hung) {
                                    response.onNext(name);
                                    response.onCompleted();
                                }
                            }))
                            .build())
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Keeps the connections open, but responds to no further call. */
    public void hang() {
        hung = true;
    }

    public String uri() {
        return "grpc://127.0.0.1:" + server.getPort();
    }

    /** Makes a call on the channel and returns the name of the server that handled it. */
    public static String fetchName(Channel channel) {
        return fetchName(channel, TIMEOUT);
    }

    /** Makes a call with the given deadline and returns the name of the server that handled it. */
    public static String fetchName(Channel channel, Duration timeout) {
        return ClientCalls.blockingUnaryCall(
                channel, WHO, CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS), "");
    }

    /** Closes all connections abruptly, as a process exit does. */
    @Override
    public void close() {
        server.shutdownNow();
        try {
            server.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
