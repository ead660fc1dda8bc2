package io.serviceregistry.client.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.watch.WatchStateHolder;
import io.serviceregistry.internal.LastKnownHostResolver.HostLookup;
import io.serviceregistry.internal.ServiceName;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver that supplies one channel with the addresses of one service.
 *
 * <p>After any change, the addresses are recomputed from the service view and {@link AsyncHostCache}, serially on gRPC's offload executor. No
 * exception is thrown to gRPC, which would disable the channel permanently. Instead, a failure becomes the status of calls, and is retried
 * on the next refresh.
 */
final class RegistryNameResolver extends NameResolver implements ViewListener {

    /** The delay before a failed DNS lookup is retried. The JVM caches failures for ten seconds (networkaddress.cache.negative.ttl). */
    private static final long LOOKUP_RETRY_SECONDS = 10;

    /** An address that can never be connected to: transports reject unresolved names, and no server listens on port 0. */
    private static final EquivalentAddressGroup DUMMY_ADDRESS =
            new EquivalentAddressGroup(InetSocketAddress.createUnresolved("nowhere.invalid", 0));

    private final RegistryClient client;
    private final RegistryTarget target;
    private final ResolverOptions options;
    private final Executor offload;
    private final AsyncHostCache hosts;
    private final AtomicInteger pendingUpdates = new AtomicInteger();

    // Accessed only by the serialized update task.
    private List<Instance> published = List.of();
    private List<Instance> keptAfterExpiry = List.of();

    private volatile boolean lastRemovalWasExpiry; // the last instances expired; none was removed on purpose
    private volatile @Nullable ServiceView view;
    private volatile @Nullable Listener2 listener;

    RegistryNameResolver(
            RegistryClient client, RegistryTarget target, ResolverOptions options, Args args, HostLookup lookUp) {
        this.client = client;
        this.target = target;
        this.options = options;
        Executor given = args.getOffloadExecutor();
        this.offload = given == null ? ForkJoinPool.commonPool() : given;
        this.hosts = new AsyncHostCache(
                lookUp,
                offload,
                CompletableFuture.delayedExecutor(LOOKUP_RETRY_SECONDS, TimeUnit.SECONDS, Runnable::run),
                this::scheduleUpdate);
    }

    @Override
    public String getServiceAuthority() {
        return target.service();
    }

    @Override
    public void start(Listener2 listener) {
        this.listener = listener;
        open(listener);
    }

    /** Called by gRPC after a connection or call has failed. Repeats the DNS lookups, because an instance's address may have changed. */
    @Override
    public void refresh() {
        Listener2 channel = listener;
        if (view == null && channel != null) {
            open(channel);
            return;
        }
        hosts.refresh();
        scheduleUpdate();
    }

    private void open(Listener2 channel) {
        try {
            ServiceView opened =
                    client.discovery(target.cluster()).view(options.view().apply(target.query()));
            view = opened;
            opened.addListener(this, Runnable::run); // the listener only schedules an update
        } catch (RuntimeException | Error e) { // the client is closed, or the query customizer threw
            channel.onError(failure(e));
        }
    }

    @Override
    public void shutdown() {
        listener = null;
        hosts.close();
        ServiceView open = view;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void changed(ViewChange change) {
        ServiceView open = view;
        if (!change.events().isEmpty() && open != null && !open.query().passingOnly()) {
            // The registry never reports the removal of instances that a view only retains (source KEPT), so treat it
            // as an expiry.
            lastRemovalWasExpiry = change.previous().source() == ServiceSnapshot.Source.KEPT
                    || change.events().stream().allMatch(event -> event.reason() == ChangeReason.EXPIRED);
        }
        scheduleUpdate();
    }

    @Override
    public void stateChanged(WatchState previous, WatchState current) {
        scheduleUpdate();
    }

    private void scheduleUpdate() {
        if (pendingUpdates.getAndIncrement() == 0) {
            try {
                offload.execute(this::run);
            } catch (RuntimeException | Error e) { // a pool that cannot start a thread throws an Error
                run(); // fast enough to run inline
            }
        }
    }

    private void run() {
        int seen;
        do {
            seen = pendingUpdates.get();
            publish();
        } while (!pendingUpdates.compareAndSet(seen, 0));
    }

    private void publish() {
        ServiceView open = view;
        Listener2 channel = listener;
        if (open == null || channel == null) {
            return;
        }
        try {
            publish(channel, open.current(), open.state());
        } catch (RuntimeException | Error e) { // the health stage may be application code
            channel.onError(failure(e));
        }
    }

    private void publish(Listener2 channel, ServiceSnapshot known, WatchState state) {
        List<Instance> callable = options.health().select(known.all()).instances();
        InstanceAddresses addresses = InstanceAddresses.of(callable, options.endpoint(), hosts);
        List<Instance> resolved = List.copyOf(addresses.groups().keySet());
        List<Instance> retainable =
                Stream.concat(known.all().stream(), keptAfterExpiry.stream()).toList();
        List<EquivalentAddressGroup> preferred =
                addresses.groupsOf(options.zone().select(resolved).instances());
        if (!preferred.isEmpty()) {
            published = resolved;
            Attributes targets = Attributes.newBuilder()
                    .set(BalancedTargets.KEY, new BalancedTargets(addresses.groups(), options.zone(), retainable))
                    .build();
            channel.onResult(result(preferred).setAttributes(targets).build());
            return;
        }
        boolean hasPublished = !published.isEmpty();
        boolean isUndecided =
                known.source() == ServiceSnapshot.Source.NONE ? isFirstAttempt(state) : addresses.lookupPending();
        if (isUndecided && !hasPublished) {
            return; // calls wait for the first result
        }
        if (hasPublished
                && known.all().isEmpty()
                && lastRemovalWasExpiry
                && published.stream().noneMatch(each -> each.spec().holdsExclusiveTag())) {
            keptAfterExpiry = published;
            return; // keep the expired instances: they may be partitioned only from the registry
        }
        if (hasPublished && !callable.isEmpty() && new HashSet<>(retainable).containsAll(published)) {
            return; // the instances that would take their place have no address yet
        }
        Status none = Status.UNAVAILABLE.withDescription(describeFailure(known, state, addresses.lookupPending()));
        if (hasPublished) {
            published = List.of();
            dropConnections(channel);
        }
        channel.onError(none);
    }

    /**
     * Makes the channel disconnect from all instances. An error or an empty list is not enough, because round_robin and most policies other
     * than pick_first then keep their connections (see MultiChildLoadBalancer.handleNameResolutionError in grpc-util).
     *
     * <p>The policy therefore receives an unreachable dummy address.
     */
    private static void dropConnections(Listener2 channel) {
        channel.onResult(result(List.of(DUMMY_ADDRESS)).build());
    }

    /** Returns a result without a service config, so that the channel keeps its own. */
    @SuppressWarnings("deprecation") // older supported versions of gRPC lack the replacement of setAddresses
    private static ResolutionResult.Builder result(List<EquivalentAddressGroup> addresses) {
        return ResolutionResult.newBuilder().setAddresses(addresses);
    }

    private Status failure(Throwable e) {
        return Status.UNAVAILABLE
                .withDescription("failed to resolve " + name() + ": " + e.getMessage())
                .withCause(e);
    }

    private static boolean isFirstAttempt(WatchState state) {
        return state instanceof WatchState.Connecting connecting && connecting.cause() == null;
    }

    private String name() {
        ServiceView open = view;
        String namespace = open == null ? target.namespace() : open.query().namespace();
        return (namespace.isEmpty() ? client.namespace() : namespace) + '/' + target.service();
    }

    private String describeFailure(ServiceSnapshot known, WatchState state, boolean awaited) {
        if (state instanceof WatchState.Rejected rejected) {
            return "the registry rejected the query for " + name() + ": "
                    + rejected.cause().getMessage();
        }
        if (state.refusal().isPresent()) {
            return "the registry denied access: " + state.refusal().get().getMessage();
        }
        Optional<RegistryException> blocking = WatchStateHolder.findBlockingError(state);
        if (blocking.isPresent()) {
            return "failed to resolve " + name() + ": " + blocking.get().getMessage();
        }
        if (known.source() == ServiceSnapshot.Source.NONE) {
            return "the registry has not been reached, and no instances are cached for " + name();
        }
        String reason = awaited ? "DNS lookups are in progress" : "none has an address";
        ServiceView open = view;
        return "no instance of " + name() + " can be called: "
                + known.whyNoneHealthy().map(EmptyReason::name).orElse(reason)
                + ServiceName.elsewhere(target.service(), open == null ? List.of() : open.otherNamespaces());
    }
}
