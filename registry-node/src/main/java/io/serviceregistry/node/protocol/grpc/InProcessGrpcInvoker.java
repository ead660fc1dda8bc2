package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the gRPC services in process, on behalf of another protocol server such as the REST API. Both protocols therefore share the same
 * validation, errors and cached encodings.
 *
 * <p>Responses that the gRPC services assemble from pre-encoded parts are parsed back into messages.
 */
public final class InProcessGrpcInvoker implements ApiMethodInvoker {
    private static final Map<Descriptor, Message> ENCODED = Map.of(
            DiscoverResponse.getDescriptor(), DiscoverResponse.getDefaultInstance(),
            WatchResponse.getDescriptor(), WatchResponse.getDefaultInstance());

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    private final int maxBytes;

    /**
     * Creates an invoker. {@code maxBytes} limits the size of a pre-encoded response, which needs about 15 times as much memory once it is
     * parsed and converted to JSON.
     */
    public InProcessGrpcInvoker(List<BindableService> services, int maxBytes) {
        this.maxBytes = maxBytes;
        services.forEach(service -> service.bindService()
                .getMethods()
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method)));
    }

    @Override
    public Message.Builder newRequest(com.google.protobuf.Descriptors.MethodDescriptor method) {
        if (definition(method).getMethodDescriptor().getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
                && marshaller.getMessagePrototype() instanceof Message prototype) {
            return prototype.newBuilderForType();
        }
        throw new IllegalStateException(method.getFullName() + " (expected: a method that takes a message)");
    }

    @Override
    public CompletableFuture<Supplier<Message>> call(
            ApiCaller from,
            MemoryReservation reservation,
            com.google.protobuf.Descriptors.MethodDescriptor method,
            Message request,
            CompletionStage<?> ended) {
        UnaryResponseReader response = new UnaryResponseReader();
        Context.current()
                .withValue(CallerContext.ENDED, ended)
                .run(() -> open(from, reservation, method, request, response));
        return response.future;
    }

    @Override
    public StreamingCall open(
            ApiCaller from,
            MemoryReservation reservation,
            com.google.protobuf.Descriptors.MethodDescriptor method,
            Message request,
            ResponseReader reader) {
        Context calling = CallerContext.withCaller(from).withValue(ResponseMemoryInterceptor.RESERVATION, reservation);
        Context before = calling.attach();
        try {
            return open(definition(method), method.getOutputType(), request, reader);
        } finally {
            calling.detach(before);
        }
    }

    @SuppressWarnings("unchecked") // the request was built from the method's own prototype
    private <Q, R> StreamingCall open(
            ServerMethodDefinition<Q, R> method, Descriptor responseType, Message request, ResponseReader reader) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        Message encoded = ENCODED.get(responseType);
        InProcessServerCall<Q, R> call = new InProcessServerCall<>(descriptor, encoded, maxBytes, reader);
        try {
            ServerCall.Listener<Q> listener = method.getServerCallHandler().startCall(call, new Metadata());
            call.listener = listener;
            listener.onMessage((Q) request);
            listener.onHalfClose();
        } catch (RuntimeException e) {
            reader.onFinish(e);
        }
        return call;
    }

    private ServerMethodDefinition<?, ?> definition(com.google.protobuf.Descriptors.MethodDescriptor method) {
        ServerMethodDefinition<?, ?> found = methods.get(method.getService().getFullName() + '/' + method.getName());
        if (found == null) {
            throw new IllegalArgumentException(method.getFullName() + " (expected: a method of this node)");
        }
        return found;
    }

    private static final class UnaryResponseReader implements ResponseReader {
        final CompletableFuture<Supplier<Message>> future = new CompletableFuture<>();
        private @Nullable Supplier<Message> message;

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onNext(Message response) {
            message = () -> response;
        }

        @Override
        public void onNext(Supplier<Message> response) {
            message = response;
        }

        @Override
        public void onFinish(@Nullable Throwable cause) {
            Supplier<Message> response = message;
            if (cause == null && response != null) {
                future.complete(response);
            } else {
                future.completeExceptionally(
                        cause == null ? new IllegalStateException("the call completed without a response") : cause);
            }
        }
    }
}
