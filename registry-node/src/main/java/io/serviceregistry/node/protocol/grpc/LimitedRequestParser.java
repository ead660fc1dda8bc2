package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Context;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.ParsedRequestPool;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Parses the requests of one gRPC method in place of gRPC, which builds any message before the server sees it, and reports a failure as
 * {@code UNKNOWN}. The values of a message are counted first. If it is large, its caller is authenticated and its memory is reserved before
 * it is built. Unknown fields are discarded. Thread-safe.
 */
final class LimitedRequestParser<Q, R> implements ServerCallHandler<InputStream, R> {
    /** Estimated size up to which a renewal is not counted. It covers 10,000 leases, so that a full pool cannot make them expire. */
    private static final int EXEMPT_RENEWAL_BYTES = 1_200 << 10;

    /** Bytes that a request may hold uncounted until the client ends it. The transport counts as much for each open request. */
    private static final int EXEMPT_WAITING_BYTES = 2 << 10;

    /** Estimated size up to which a watch or long poll counts only as an ordinary open call. */
    private static final int ORDINARY_BYTES = 4 << 10;

    private static final Marshaller<InputStream> UNPARSED = new Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    };

    private final ServerMethodDefinition<Q, R> method;
    private final AdmissionControl admission;
    private final Executor pool;
    private final boolean oneRequest;
    private final int exemptBytes;

    /** True if the server streams the responses or may wait for a change, so that the client chooses how long the call lasts. */
    private final boolean longLived;

    /** Null if the method reads the bytes itself, as xDS does. */
    private final @Nullable Message prototype;

    private final @Nullable Parser<? extends Message> parser;

    private LimitedRequestParser(ServerMethodDefinition<Q, R> method, AdmissionControl admission, Executor pool) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        this.method = method;
        this.admission = admission;
        this.pool = pool;
        this.oneRequest = descriptor.getType().clientSendsOneMessage();
        this.exemptBytes = CallExecutorSelector.isRenewal(descriptor.getFullMethodName())
                ? EXEMPT_RENEWAL_BYTES
                : ParsedRequestPool.EXEMPT_BYTES;
        this.prototype = descriptor.getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
                        && marshaller.getMessagePrototype() instanceof Message message
                ? message
                : null;
        this.parser = prototype == null ? null : DiscardUnknownFieldsParser.wrap(prototype.getParserForType());
        this.longLived = !descriptor.getType().serverSendsOneMessage()
                || (prototype != null && ApiMethodInvoker.mayWait(prototype.getDescriptorForType()));
    }

    /** Returns the service with a parser in front of each method. A call that has waited for authentication continues on {@code pool}. */
    static ServerServiceDefinition install(ServerServiceDefinition service, AdmissionControl admission, Executor pool) {
        List<ServerMethodDefinition<?, ?>> methods = service.getMethods().stream()
                .<ServerMethodDefinition<?, ?>>map(
                        method -> new LimitedRequestParser<>(method, admission, pool).definition())
                .toList();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        service.getServiceDescriptor().getName())
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder limited = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(limited::addMethod);
        return limited.build();
    }

    @Override
    @SuppressWarnings(
            "unchecked") // a call has the type of its requests only in its method descriptor, which no handler parses
    // with
    public ServerCall.Listener<InputStream> startCall(ServerCall<InputStream, R> call, Metadata headers) {
        ServerCall<Q, R> typed = (ServerCall<Q, R>) call;
        ServerCall<Q, R> closable = oneRequest ? typed : new ClosableStream<>(typed);
        return new CallParser(closable, method.getServerCallHandler().startCall(closable, headers));
    }

    private ServerMethodDefinition<InputStream, R> definition() {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        return ServerMethodDefinition.create(
                descriptor.toBuilder(UNPARSED, descriptor.getResponseMarshaller())
                        .build(),
                this);
    }

    private static byte[] read(InputStream message) {
        try {
            return message instanceof KnownLength ? message.readNBytes(message.available()) : message.readAllBytes();
        } catch (IOException | StackOverflowError e) { // the JDK recurses for each empty gzip member
            throw FieldValidationException.describing("request", "cannot be decompressed", "gzip");
        }
    }

    private long estimatedBytes(byte[] message) {
        return prototype == null
                ? 0
                : message.length
                        + (long) ParsedRequestPool.VALUE_BYTES
                                * ProtobufValueCounter.count(prototype.getDescriptorForType(), message);
    }

    @SuppressWarnings("unchecked") // the parser is that of the method's request
    private Q parse(byte[] message) {
        try {
            return parser == null
                    ? method.getMethodDescriptor().parseRequest(new ByteArrayInputStream(message))
                    : (Q) parser.parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            throw ProtobufValueCounter.invalid("malformed, or a string is not UTF-8");
        }
    }

    /** The listener of one call. Its lock orders gRPC's callbacks and the end of the authentication. */
    private final class CallParser extends ServerCall.Listener<InputStream> {
        private final ServerCall<?, R> call;
        private final ServerCall.Listener<Q> next;
        private final ConnectionSlot slot;

        /** The only request of the call. gRPC keeps it compressed until the client ends the call, and passes it on only then. */
        private byte @Nullable [] waiting;

        private ParsedRequestPool.@Nullable Reservation memory;
        private boolean ended;

        CallParser(ServerCall<?, R> call, ServerCall.Listener<Q> next) {
            this.call = call;
            this.next = next;
            this.slot = Objects.requireNonNull(call.getAttributes().get(ClientConnectionNegotiator.SLOT));
        }

        @Override
        public synchronized void onMessage(InputStream message) {
            if (ended) {
                return;
            }
            try {
                if (oneRequest) {
                    hold(read(message));
                } else {
                    deliverToStream(read(message));
                }
            } catch (FieldValidationException | RequestMemoryException e) {
                reject(e);
            } catch (StatusRuntimeException e) { // such as gRPC's limit on the decompressed size
                close(e.getStatus(), new Metadata());
            }
        }

        @Override
        public synchronized void onHalfClose() {
            byte[] request = takeWaiting();
            if (ended) {
                return;
            }
            if (!oneRequest) {
                next.onHalfClose();
            } else if (request == null) {
                reject(FieldValidationException.describing("request", "absent", "one message"));
            } else {
                admit(request);
            }
        }

        @Override
        public synchronized void onReady() {
            if (!ended) {
                next.onReady();
            }
        }

        @Override
        public synchronized void onCancel() {
            end();
            next.onCancel();
        }

        @Override
        public synchronized void onComplete() {
            end();
            next.onComplete();
        }

        private void hold(byte[] request) {
            if (waiting != null) {
                throw FieldValidationException.describing("request", "several messages", "one message");
            }
            waiting = request;
            if (request.length > EXEMPT_WAITING_BYTES && !slot.reserve(request.length - EXEMPT_WAITING_BYTES)) {
                throw new RequestMemoryException(slot.limits().requestMemoryBytes());
            }
        }

        private byte @Nullable [] takeWaiting() {
            byte[] request = waiting;
            waiting = null;
            if (request != null) {
                slot.release(request.length - EXEMPT_WAITING_BYTES);
            }
            return request;
        }

        /** Delivers a message of a stream, whose handler retains nothing of it. */
        private void deliverToStream(byte[] message) {
            long bytes = estimatedBytes(message);
            if (bytes <= exemptBytes) {
                next.onMessage(parse(message));
                return;
            }
            try (ParsedRequestPool.Reservation reserved = slot.parsedRequests().open()) {
                reserved.growTo(bytes);
                next.onMessage(parse(message));
            }
        }

        private void admit(byte[] request) {
            try {
                long bytes = estimatedBytes(request);
                if (bytes <= exemptBytes) {
                    deliver(request, bytes);
                    return;
                }
                ParsedRequestPool.Reservation reserved = slot.parsedRequests().open();
                memory = reserved;
                CompletableFuture<?> known = admission.authenticateInAdvance(CallerContext.current());
                if (known.isDone() && !known.isCompletedExceptionally()) {
                    reserved.growTo(bytes);
                    deliver(request, bytes);
                    return;
                }
                // Until the caller is known, only the decompressed bytes exist.
                reserved.growTo(request.length);
                var unused = known.whenCompleteAsync(
                        (done, failure) -> resume(request, bytes, failure),
                        Context.current().fixedContextExecutor(pool));
            } catch (FieldValidationException | RequestMemoryException | ResponseMemoryException e) {
                reject(e);
            }
        }

        private synchronized void resume(byte[] request, long bytes, @Nullable Throwable denial) {
            if (ended) {
                return;
            }
            if (denial != null) {
                reject(denial);
                return;
            }
            try {
                Objects.requireNonNull(memory).growTo(bytes);
                deliver(request, bytes);
            } catch (RuntimeException e) {
                reject(e);
            }
        }

        private void deliver(byte[] request, long bytes) {
            Q parsed = parse(request);
            if (longLived && bytes > ORDINARY_BYTES && parsed instanceof Message message) {
                countAsOpenCall(message);
            }
            next.onMessage(parsed);
            next.onHalfClose();
            if (longLived && memory != null) {
                memory.close();
            }
        }

        /** Counts what is left of a request without its unknown fields. A string may take twice the bytes of its encoding. */
        private void countAsOpenCall(Message request) {
            byte[] kept = request.toByteArray();
            ResponseMemoryInterceptor.reservation().retain(estimatedBytes(kept) + kept.length);
        }

        private void reject(Throwable cause) {
            RuntimeException error = UnaryResponder.error(cause, CallKind.WRITE);
            close(
                    Status.fromThrowable(error),
                    Objects.requireNonNullElseGet(Status.trailersFromThrowable(error), Metadata::new));
        }

        private void close(Status status, Metadata trailers) {
            end();
            if (next instanceof InstrumentedGrpcService.ObservedListener<?> observed) {
                observed.onRejected(status);
            }
            call.close(status, trailers);
        }

        private void end() {
            ended = true;
            takeWaiting();
            if (memory != null) {
                memory.close();
            }
        }
    }
}
