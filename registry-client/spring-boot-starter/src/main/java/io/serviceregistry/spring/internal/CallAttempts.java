package io.serviceregistry.spring.internal;

import io.serviceregistry.client.balance.Balancer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The instances that one call has tried, and the decision whether it may try another. Spring's interfaces have no parameter for this state,
 * so it is bound to the thread that chooses an instance. Attempts are sequential, on any threads.
 */
public final class CallAttempts {
    /** The name of the request attribute that holds the attempts of a reactive call. */
    static final String ATTRIBUTE = CallAttempts.class.getName();

    private static final Logger LOG = LoggerFactory.getLogger(CallAttempts.class);
    private static final ThreadLocal<CallAttempts> OF_THREAD = new ThreadLocal<>();

    private final Set<String> tried = ConcurrentHashMap.newKeySet();
    private volatile @Nullable ServiceInstance chosen;
    private volatile boolean avoidsEjected;

    /** Restores the thread's previous call. */
    interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    CallAttempts() {}

    /** Returns the call for which this thread is choosing an instance, or null if there is none. */
    public static @Nullable CallAttempts ofThread() {
        return OF_THREAD.get();
    }

    Scope bindToThread() {
        CallAttempts outer = OF_THREAD.get();
        OF_THREAD.set(this);
        return outer == null ? OF_THREAD::remove : () -> OF_THREAD.set(outer);
    }

    @Nullable
    ServiceInstance chosen() {
        return chosen;
    }

    void setChosen(@Nullable ServiceInstance instance) {
        chosen = instance;
    }

    /** Counts the current instance, if any, as tried. Spring Retry chooses again without reporting the failure here. */
    void leaveChosen() {
        Optional.ofNullable(chosen).map(BalancedService::address).ifPresent(tried::add);
    }

    boolean avoidsEjected() {
        return avoidsEjected;
    }

    void setAvoidsEjected(boolean avoids) {
        avoidsEjected = avoids;
    }

    List<ServiceInstance> untried(List<ServiceInstance> instances) {
        return tried.isEmpty()
                ? instances
                : instances.stream()
                        .filter(each -> !tried.contains(BalancedService.address(each)))
                        .toList();
    }

    List<ServiceInstance> preferUntried(List<ServiceInstance> instances) {
        List<ServiceInstance> untried = untried(instances);
        return untried.isEmpty() ? instances : untried;
    }

    /** Records the failure of the current attempt, and returns true if the call should go to another instance. May block for two seconds. */
    boolean failOver(BalancedServices services, String method, Throwable failure) {
        ServiceInstance failed = chosen;
        chosen = null;
        if (failed == null || !tried.add(BalancedService.address(failed)) || tried.size() >= Balancer.MAX_ATTEMPTS) {
            return false;
        }
        boolean hasOther = services.findOwner(failed)
                .filter(service -> !untried(service.instances(null)).isEmpty())
                .isPresent();
        if (!hasOther || !HttpFailures.isRepeatable(method, failure, failed)) {
            return false;
        }
        LOG.debug(
                "Failed to connect to {} at {}; trying another instance",
                failed.getServiceId(),
                BalancedService.address(failed));
        return true;
    }
}
