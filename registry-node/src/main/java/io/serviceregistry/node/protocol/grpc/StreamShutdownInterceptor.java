package io.serviceregistry.node.protocol.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Closes the streams of gRPC's built-in health and reflection services when the node stops. Otherwise only the clients would close them,
 * and the shutdown would have to wait. Thread-safe.
 */
final class StreamShutdownInterceptor implements ServerInterceptor {
    private final Set<ClosableStream<?, ?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    StreamShutdownInterceptor(AdmissionControl admission) {
        admission.whenStopping(this::closeAll);
    }

    private void closeAll() {
        stopped = true;
        open.forEach(StreamShutdownInterceptor::closeForShutdown);
    }

    @Override
    public <Q, R> Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        ClosableStream<Q, R> stream = new ClosableStream<>(call);
        open.add(stream);
        Listener<Q> listener = next.startCall(stream, headers);
        if (stopped) {
            closeForShutdown(stream); // closeAll may have missed this stream
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onComplete() {
                open.remove(stream);
                super.onComplete();
            }

            @Override
            public void onCancel() {
                open.remove(stream);
                super.onCancel();
            }
        };
    }

    private static void closeForShutdown(ClosableStream<?, ?> stream) {
        StatusRuntimeException stopping = GrpcErrorMapper.toStatus(AdmissionControl.stopping(), CallKind.READ);
        stream.close(stopping.getStatus(), Objects.requireNonNullElseGet(stopping.getTrailers(), Metadata::new));
    }
}
