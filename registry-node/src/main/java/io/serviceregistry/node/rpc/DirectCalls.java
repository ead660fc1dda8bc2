package io.serviceregistry.node.rpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the gRPC services in process, on behalf of another protocol server such as the REST API. Both protocols therefore share the same
 * validation, errors and cached encodings.
 *
 * <p>Responses that the gRPC services assemble from pre-encoded parts are parsed back into messages.
 */
public final class DirectCalls implements SchemaCalls {
    private static final Map<Descriptor, Message> ENCODED = Map.of(
            DiscoverResponse.getDescriptor(), DiscoverResponse.getDefaultInstance(),
            WatchResponse.getDescriptor(), WatchResponse.getDefaultInstance());

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    private final int maxBytes;

    /**
     * Creates an invoker. {@code maxBytes} limits the size of a pre-encoded response, which needs about 15 times as much memory once it is
     * parsed and converted to JSON.
     */
    public DirectCalls(List<BindableService> services, int maxBytes) {
        this.maxBytes = maxBytes;
        services.forEach(service -> service.bindService()
                .getMethods()
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method)));
    }

    @Override
    public Message.Builder request(com.google.protobuf.Descriptors.MethodDescriptor method) {
        if (definition(method).getMethodDescriptor().getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
                && marshaller.getMessagePrototype() instanceof Message prototype) {
            return prototype.newBuilderForType();
        }
        throw new IllegalStateException(method.getFullName() + " (expected: a method that takes a message)");
    }

    @Override
    public CompletableFuture<Supplier<Message>> call(
            Caller from,
            Reservation reservation,
            com.google.protobuf.Descriptors.MethodDescriptor method,
            Message request) {
        OneAnswer answer = new OneAnswer();
        open(from, reservation, method, request, answer);
        return answer.future;
    }

    @Override
    public Stream open(
            Caller from,
            Reservation reservation,
            com.google.protobuf.Descriptors.MethodDescriptor method,
            Message request,
            Reader reader) {
        Context calling =
                Callers.from(from.address(), from.credentials()).withValue(BudgetedCalls.RESERVATION, reservation);
        Context before = calling.attach();
        try {
            return open(definition(method), method.getOutputType(), request, reader);
        } finally {
            calling.detach(before);
        }
    }

    @SuppressWarnings("unchecked") // the request was built from the method's own prototype
    private <Q, R> Stream open(
            ServerMethodDefinition<Q, R> method, Descriptor answers, Message request, Reader reader) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        Message encoded = ENCODED.get(answers);
        DirectCall<Q, R> call = new DirectCall<>(descriptor, encoded, maxBytes, reader);
        try {
            ServerCall.Listener<Q> listener = method.getServerCallHandler().startCall(call, new Metadata());
            call.listener = listener;
            listener.onMessage((Q) request);
            listener.onHalfClose();
        } catch (RuntimeException e) {
            reader.end(e);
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

    private static final class OneAnswer implements Reader {
        final CompletableFuture<Supplier<Message>> future = new CompletableFuture<>();
        private @Nullable Supplier<Message> message;

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void next(Message answer) {
            message = () -> answer;
        }

        @Override
        public void next(Supplier<Message> answer) {
            message = answer;
        }

        @Override
        public void end(@Nullable Throwable cause) {
            Supplier<Message> answer = message;
            if (cause == null && answer != null) {
                future.complete(answer);
            } else {
                future.completeExceptionally(
                        cause == null ? new IllegalStateException("the call completed without a response") : cause);
            }
        }
    }
}
