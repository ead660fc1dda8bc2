package io.serviceregistry.spring;

import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.spring.internal.BalancedService;
import io.serviceregistry.spring.internal.CallAttempts;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The live view and the balancer of one service that the application calls. Thread-safe.
 *
 * <p>The Eureka API registers names in lower case, and its clients call them in any case. If the name as written is unknown or denied, a
 * second view therefore follows the lower-case name.
 */
final class DiscoveredService implements AutoCloseable {
    private final String name;
    private final Function<String, ServiceView> open;
    private final Duration timeout;
    private final SyncingView exact;
    private final BalancedService balanced;
    private volatile @Nullable SyncingView lowerCase;
    private boolean closed;

    /** A service view, and a future that completes when its first sync has finished, failed or timed out. */
    private record SyncingView(ServiceView view, CompletableFuture<?> ready) {}

    DiscoveredService(String name, Function<String, ServiceView> open, Duration timeout) {
        this.name = name;
        this.open = open;
        this.timeout = timeout;
        this.exact = sync(open.apply(name), timeout);
        this.balanced = new BalancedService(
                this::current, (instance, cluster) -> DiscoveredInstance.of(name, instance, cluster));
    }

    BalancedService balanced() {
        return balanced;
    }

    /** Returns the instances that should get traffic. The future fails if there is no data. */
    CompletableFuture<List<ServiceInstance>> instances(@Nullable CallAttempts call) {
        return exact.ready()
                .thenCompose(unused -> (needsLowerCase() ? openLowerCase() : exact).ready())
                .thenApply(unused -> {
                    if (current().source() == ServiceSnapshot.Source.NONE) {
                        throw new IllegalStateException(
                                "The instances of " + name + " are not known: " + describeFailure(exact.view()));
                    }
                    return balanced.instances(call);
                });
    }

    @Override
    public synchronized void close() {
        closed = true;
        exact.view().close();
        Optional.ofNullable(lowerCase).ifPresent(second -> second.view().close());
    }

    private ServiceSnapshot current() {
        SyncingView second = lowerCase;
        ServiceSnapshot fallback =
                second != null && needsLowerCase() ? second.view().current() : ServiceSnapshot.NONE;
        return fallback.source() == ServiceSnapshot.Source.NONE ? exact.view().current() : fallback;
    }

    private boolean needsLowerCase() {
        ServiceSnapshot snapshot = exact.view().current();
        boolean unknown = snapshot.source() == ServiceSnapshot.Source.NONE
                ? exact.view().state().refusal().isPresent()
                : snapshot.whyNoneHealthy().equals(Optional.of(EmptyReason.NO_SUCH_SERVICE));
        return unknown && !name.equals(lowerCaseName());
    }

    /** Keeps the namespace as it is, because another spelling may belong to another team. */
    private String lowerCaseName() {
        int service = name.indexOf('/') + 1;
        return name.substring(0, service) + name.substring(service).toLowerCase(Locale.ROOT);
    }

    private synchronized SyncingView openLowerCase() {
        if (lowerCase == null && !closed) {
            lowerCase = sync(open.apply(lowerCaseName()), timeout);
        }
        return Objects.requireNonNullElse(lowerCase, exact);
    }

    private static SyncingView sync(ServiceView view, Duration timeout) {
        CompletableFuture<?> ready = view.synced()
                .handle((snapshot, failure) -> view) // each lookup reports the failure
                .completeOnTimeout(view, timeout.toMillis(), TimeUnit.MILLISECONDS);
        return new SyncingView(view, ready);
    }

    private static String describeFailure(ServiceView view) {
        WatchState state = view.state();
        if (state instanceof WatchState.Rejected rejected) {
            return String.valueOf(rejected.cause().getMessage());
        }
        if (state.refusal().isPresent()) {
            return String.valueOf(state.refusal().get().getMessage());
        }
        return state instanceof WatchState.Connecting connecting && connecting.cause() != null
                ? (connecting.cause() instanceof UnavailableException ? "no response from the registry yet: " : "")
                        + connecting.cause().getMessage()
                : "no response from the registry yet";
    }
}
