package interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Runs a gRPC server on each port in the arguments. Its only method returns the port. */
public final class XdsBackends {
    static final MethodDescriptor<String, String> IDENTIFY = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("interop.Backend/Identify")
            .build();

    public static void main(String[] ports) throws IOException, InterruptedException {
        for (String port : ports) {
            ServerServiceDefinition service = ServerServiceDefinition.builder(IDENTIFY.getServiceName())
                    .addMethod(IDENTIFY, ServerCalls.asyncUnaryCall((request, response) -> {
                        response.onNext(port);
                        response.onCompleted();
                    }))
                    .build();
            Grpc.newServerBuilderForPort(Integer.parseInt(port), InsecureServerCredentials.create())
                    .directExecutor()
                    .addService(service)
                    .build()
                    .start();
        }
        Thread.currentThread().join();
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
