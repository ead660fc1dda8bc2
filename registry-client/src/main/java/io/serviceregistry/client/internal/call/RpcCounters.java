package io.serviceregistry.client.internal.call;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts unary calls by RPC method. Counters start at zero before the first call, so that monitoring sees a first failure as an increase.
 *
 * <p>Thread-safe. Counting is lock-free.
 */
public final class RpcCounters {

    private final Map<String, MethodCounters> methods = new ConcurrentHashMap<>();

    /** Runs only for a snapshot, because the descriptors initialize the classes of all messages, which slows down a short program. */
    private void addUnusedMethods() {
        List<ServiceDescriptor> services = List.of(
                RegistrationServiceGrpc.getServiceDescriptor(),
                DiscoveryServiceGrpc.getServiceDescriptor(),
                AdminServiceGrpc.getServiceDescriptor());
        for (ServiceDescriptor service : services) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                String name = method.getBareMethodName();
                if (method.getType() == MethodDescriptor.MethodType.UNARY && name != null) {
                    of(name);
                }
            }
        }
    }

    MethodCounters of(String method) {
        return methods.computeIfAbsent(method, unused -> new MethodCounters());
    }

    /** Returns the current counts by RPC method name. */
    public SortedMap<String, ClientStats.Calls> snapshot() {
        addUnusedMethods();
        SortedMap<String, ClientStats.Calls> snapshot = new TreeMap<>();
        methods.forEach((method, counts) -> snapshot.put(method, counts.snapshot()));
        return snapshot;
    }

    static final class MethodCounters {
        private final LongAdder ok = new LongAdder();
        private final LongAdder notApplied = new LongAdder();
        private final LongAdder indeterminate = new LongAdder();
        private final LongAdder attempts = new LongAdder();
        private final LongAdder retries = new LongAdder();

        void recordAttempt(boolean again) {
            attempts.increment();
            if (again) {
                retries.increment();
            }
        }

        void recordResult(@Nullable RegistryException failure) {
            if (failure == null) {
                ok.increment();
            } else if (failure.outcome() == Outcome.NOT_APPLIED) {
                notApplied.increment();
            } else {
                indeterminate.increment();
            }
        }

        private ClientStats.Calls snapshot() {
            return new ClientStats.Calls(
                    ok.sum(), notApplied.sum(), indeterminate.sum(), attempts.sum(), retries.sum());
        }
    }
}
