package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.BidiStreamMethod;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.ResponseMemoryInterceptor;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves a {@link BidiStreamMethod} as a gRPC service, with the caller identity, memory limits and errors of every other call. */
public record BidiStreamGrpcService(String fullName, Function<BidiStreamMethod.Call, BidiStreamMethod.Listener> start)
        implements BindableService {
    public BidiStreamGrpcService(BidiStreamMethod method) {
        this(
                method.fullName(),
                call -> method.open(CallerContext.forStreamStart(), ResponseMemoryInterceptor.reservation(), call));
    }

    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<ByteString, ByteString> descriptor = MethodDescriptor.newBuilder(
                        ByteStringMarshaller.BYTES, ByteStringMarshaller.BYTES)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(fullName)
                .build();
        return ServerServiceDefinition.builder(Objects.requireNonNull(descriptor.getServiceName()))
                .addMethod(descriptor, ServerCalls.asyncBidiStreamingCall(this::open))
                .build();
    }

    private StreamObserver<ByteString> open(StreamObserver<ByteString> responses) {
        ServerCallStreamObserver<ByteString> call = (ServerCallStreamObserver<ByteString>) responses;
        call.disableAutoRequest();
        BidiStreamMethod.Listener listener = start.apply(new GrpcCall(call));
        call.setOnReadyHandler(listener::onReady);
        call.setOnCancelHandler(listener::onClose);
        call.setOnCloseHandler(listener::onClose);
        return new StreamObserver<>() {
            @Override
            public void onNext(ByteString request) {
                listener.onRequest(request);
            }

            @Override
            public void onError(Throwable cancellation) {
                // The cancel handler has already run.
            }

            @Override
            public void onCompleted() {
                listener.onHalfClose();
            }
        };
    }

    private record GrpcCall(ServerCallStreamObserver<ByteString> call) implements BidiStreamMethod.Call {
        @Override
        public void requestNext() {
            call.request(1);
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public void send(ByteString response) {
            call.onNext(response);
        }

        @Override
        public void close(@Nullable Throwable cause) {
            if (cause == null) {
                call.onCompleted();
            } else {
                call.onError(UnaryResponder.error(cause, CallKind.READ));
            }
        }
    }
}
