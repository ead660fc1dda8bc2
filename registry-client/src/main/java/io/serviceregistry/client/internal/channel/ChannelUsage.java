package io.serviceregistry.client.internal.channel;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Tracks the calls on one channel, to find out for how long it has been unused. Calls may start on any thread. */
final class ChannelUsage implements ClientInterceptor {
    private final AtomicInteger openCalls = new AtomicInteger();
    private volatile boolean used = true; // since the last poll
    private long usedNanos;
    private final Set<Object> starting = ConcurrentHashMap.newKeySet();
    private volatile Runnable onAllStarted = () -> {};

    /** Runs an idempotent action as soon as every call has received its response headers or has ended. */
    void afterStartingCalls(Runnable action) {
        onAllStarted = action;
        if (starting.isEmpty()) {
            action.run();
        }
    }

    /** Returns the time since this method last found the channel in use. Must be called by one thread at a time. */
    long pollIdleNanos(long nowNanos) {
        if (used || openCalls.get() > 0) {
            used = false;
            usedNanos = nowNanos;
        }
        return nowNanos - usedNanos;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        used = true;
        Object call = new Object();
        starting.add(call); // not in start, because newCall already begins to connect
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onHeaders(Metadata responseHeaders) {
                                onStarted(call);
                                super.onHeaders(responseHeaders);
                            }

                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                onStarted(call);
                                openCalls.decrementAndGet();
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
                openCalls.incrementAndGet();
            }
        };
    }

    private void onStarted(Object call) {
        if (starting.remove(call) && starting.isEmpty()) {
            onAllStarted.run();
        }
    }
}
