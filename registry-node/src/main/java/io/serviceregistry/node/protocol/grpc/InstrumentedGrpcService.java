package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.metrics.CallMetricsRecorder.OperationRecorder;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.time.Clock;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a gRPC service to report the outcome and duration of each call to a {@link CallMetricsRecorder}. The recorder of each method is looked up
 * once, when the service is bound.
 */
public record InstrumentedGrpcService(BindableService service, CallMetricsRecorder observer, Clock clock)
        implements BindableService {
    private static final String PROTOCOL = "grpc";
    private static final Metadata.Key<String> TRACEPARENT =
            Metadata.Key.of(CallMetricsRecorder.TRACEPARENT, Metadata.ASCII_STRING_MARSHALLER);

    /** More than twice the length of the current version of the header. */
    private static final int MAX_TRACEPARENT_LENGTH = 128;

    @Override
    public ServerServiceDefinition bindService() {
        ServerServiceDefinition plain = service.bindService();
        ServerServiceDefinition.Builder observed = ServerServiceDefinition.builder(plain.getServiceDescriptor());
        plain.getMethods().forEach(method -> observed.addMethod(observed(method)));
        return observed.build();
    }

    private <Q, R> ServerMethodDefinition<Q, R> observed(ServerMethodDefinition<Q, R> method) {
        OperationRecorder operation = observer.operation(
                PROTOCOL, String.valueOf(method.getMethodDescriptor().getBareMethodName()));
        boolean longPoll =
                method.getMethodDescriptor().getRequestMarshaller() instanceof PrototypeMarshaller<?> marshaller
                        && marshaller.getMessagePrototype() instanceof Message request
                        && ApiMethodInvoker.mayWait(request.getDescriptorForType());
        boolean timed = method.getMethodDescriptor().getType().serverSendsOneMessage() && !longPoll;
        ServerCallHandler<Q, R> handler = method.getServerCallHandler();
        return method.withServerCallHandler((call, headers) -> {
            ObservedCall<Q, R> observed = new ObservedCall<>(call, operation, timed, clock, headers.get(TRACEPARENT));
            return new ObservedListener<>(handler.startCall(observed, headers), observed);
        });
    }

    /** A listener that reports the outcome of a call that its handler does not close. */
    static final class ObservedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ObservedCall<Q, ?> call;
        private boolean hadMessage;

        private ObservedListener(ServerCall.Listener<Q> listener, ObservedCall<Q, ?> call) {
            super(listener);
            this.call = call;
        }

        /** Reports that the request was rejected before it reached the handler. */
        void onRejected(Status status) {
            call.finished(ObservedCall.outcome(status));
        }

        @Override
        public void onMessage(Q message) {
            if (hadMessage) {
                call.operation.onStreamMessage(call.caller);
            } else if (ApiMethodInvoker.declinesToWait(message)) {
                call.timed = true;
            }
            hadMessage = true;
            super.onMessage(message);
        }

        @Override
        public void onCancel() {
            call.finished(CallMetricsRecorder.CANCELLED);
            super.onCancel();
        }
    }

    /** A call that reports its outcome when it is closed or cancelled. */
    private static final class ObservedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final OperationRecorder operation;
        private final ApiCaller caller = CallerContext.withoutTimeout();
        private final @Nullable String traceparent;
        private final Clock clock;
        private final long startNanos;

        /** Changes only before the handler receives the request. */
        private boolean timed;

        private boolean finished;

        ObservedCall(
                ServerCall<Q, R> call,
                OperationRecorder operation,
                boolean timed,
                Clock clock,
                @Nullable String traceparent) {
            super(call);
            this.operation = operation;
            this.timed = timed;
            // An open call must not retain a long header.
            this.traceparent =
                    traceparent == null || traceparent.length() > MAX_TRACEPARENT_LENGTH ? null : traceparent;
            this.clock = clock;
            this.startNanos = clock.monotonicNanos();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            finished(status.isOk() ? CallMetricsRecorder.OK : outcome(status));
            super.close(status, trailers);
        }

        /** Reports the outcome of the call once, for whichever comes first: completion or cancellation. */
        void finished(String outcome) {
            synchronized (this) {
                if (finished) {
                    return;
                }
                finished = true;
            }
            if (timed) {
                operation.onResponse(caller, outcome, clock.monotonicNanos() - startNanos, traceparent);
            } else {
                operation.onStreamClosed(caller, outcome);
            }
        }

        /** Returns the name of the error reason that the client receives, or the status code if gRPC itself closed the call. */
        private static String outcome(Status status) {
            Throwable cause = status.getCause();
            return cause == null
                    ? status.getCode().name()
                    : ApiErrors.describe(cause).code().name();
        }
    }
}
