package io.serviceregistry.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.serviceregistry.internal.ConsumerHeader;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Adds the headers that determine how a client is listed among the consumers of a service. Thread-safe. */
public final class ConsumerInterceptor implements ClientInterceptor {
    private final boolean listed;
    private final AtomicReference<@Nullable String> service;

    /** @param service the service to report; empty for none, or null for that of the first registration */
    public ConsumerInterceptor(boolean listed, @Nullable String service) {
        this.listed = listed;
        this.service = new AtomicReference<>(listed ? service : "");
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                String name = service.get();
                if (!listed) {
                    headers.put(ConsumerHeader.KEY, ConsumerHeader.NONE);
                } else if (name != null && !name.isEmpty()) {
                    headers.put(ConsumerHeader.REPORTED_SERVICE, name);
                }
                super.start(listener, headers);
            }
        };
    }

    /** Reports the service of a registration from now on and returns true, unless the name has already been decided. */
    boolean adopt(String registered) {
        String name = ConsumerHeader.serviceOrEmpty(registered);
        return !name.isEmpty() && service.compareAndSet(null, name);
    }
}
