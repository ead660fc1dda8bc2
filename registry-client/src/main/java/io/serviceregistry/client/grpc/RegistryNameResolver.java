package io.serviceregistry.client.grpc;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.balance.Selection;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Tells one channel the addresses of one service.
 *
 * <p>Whenever something may have changed, all is worked out from what the view and {@link KnownHosts} know then, one run at a time,
 * on the executor that gRPC has for what it does not do itself. Nothing is thrown at gRPC, which would give the channel up for good:
 * what goes wrong here becomes the status of calls, and is tried again when gRPC asks again.
 */
final class RegistryNameResolver extends NameResolver implements ViewListener {

    /** The JVM remembers for ten seconds that a name was not found (networkaddress.cache.negative.ttl). */
    private static final long NEXT_LOOK_UP_SECONDS = 10;

    /** Leads nowhere: transports refuse a name that was not looked up, and nobody listens at port 0. */
    private static final EquivalentAddressGroup NOWHERE =
            new EquivalentAddressGroup(InetSocketAddress.createUnresolved("nowhere.invalid", 0));

    private final RegistryClient client;
    private final RegistryTarget target;
    private final ResolverOptions options;
    private final SynchronizationContext channelContext;
    private final Executor offload;
    private final @Nullable ConfigOrError serviceConfig;
    private final ConfigOrError pickFirst;
    private final KnownHosts hosts;
    private final AtomicInteger wakes = new AtomicInteger();
    private boolean toldAddresses; // read and written by one run after the other
    private volatile boolean wasSilence; // that took away who left last
    private volatile @Nullable ServiceView view;
    private volatile @Nullable Listener2 listener;

    RegistryNameResolver(
            RegistryClient client,
            RegistryTarget target,
            ResolverOptions options,
            Args args,
            KnownHosts.LookUp lookUp) {
        this.client = client;
        this.target = target;
        this.options = options;
        this.channelContext = args.getSynchronizationContext();
        Executor given = args.getOffloadExecutor();
        this.offload = given == null ? ForkJoinPool.commonPool() : given;
        this.serviceConfig = options.policy().isEmpty() ? null : balancing(options.policy(), args);
        this.pickFirst = balancing("pick_first", args);
        this.hosts = new KnownHosts(
                lookUp,
                offload,
                CompletableFuture.delayedExecutor(NEXT_LOOK_UP_SECONDS, TimeUnit.SECONDS, Runnable::run),
                this::wake);
    }

    private static ConfigOrError balancing(String policy, Args args) {
        return args.getServiceConfigParser()
                .parseServiceConfig(Map.of("loadBalancingConfig", List.of(Map.of(policy, Map.of()))));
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

    /** A connection failed, or calls did: the host of an instance may have moved. */
    @Override
    public void refresh() {
        Listener2 channel = listener;
        if (view == null && channel != null) {
            open(channel);
            return;
        }
        hosts.refresh();
        wake();
    }

    private void open(Listener2 channel) {
        try {
            ServiceView opened = client.view(options.view().apply(target.query()));
            view = opened;
            opened.addListener(this, Runnable::run); // does nothing there but to wake
        } catch (RuntimeException | Error e) { // the client is closed, or what the application adds to the query fails
            channel.onResult(result(failure(e), null));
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
        if (!change.events().isEmpty()) {
            // Of instances that are KEPT the registry says nothing, not even when their time is up.
            wasSilence = change.previous().source() == ServiceSnapshot.Source.KEPT
                    || change.events().stream().allMatch(event -> event.reason() == ChangeReason.EXPIRED);
        }
        wake();
    }

    @Override
    public void stateChanged(WatchState previous, WatchState current) {
        wake();
    }

    private void wake() {
        if (wakes.getAndIncrement() == 0) {
            try {
                offload.execute(this::run);
            } catch (RuntimeException | Error e) { // what a pool throws that can start no thread is an error
                run(); // it is quick
            }
        }
    }

    private void run() {
        int seen;
        do {
            seen = wakes.get();
            tell();
        } while (!wakes.compareAndSet(seen, 0));
    }

    private void tell() {
        ServiceView open = view;
        Listener2 channel = listener;
        if (open == null || channel == null) {
            return;
        }
        try {
            tell(channel, open.current(), open.state());
        } catch (RuntimeException | Error e) { // a choice by health is the application's code
            channel.onResult(result(failure(e), null));
        }
    }

    private void tell(Listener2 channel, ServiceSnapshot known, WatchState state) {
        List<Instance> callable = callable(known);
        InstanceAddresses addresses = InstanceAddresses.of(callable, options.endpoint(), hosts);
        if (!addresses.groups().isEmpty()) {
            toldAddresses = true;
            channel.onResult(result(StatusOr.fromValue(addresses.groups()), serviceConfig));
            return;
        }
        boolean isUndecided =
                known.source() == ServiceSnapshot.Source.NONE ? isFirstAnswerDue(state) : addresses.awaited();
        if (isUndecided && !toldAddresses) {
            return; // calls wait
        }
        if (toldAddresses && known.all().isEmpty() && wasSilence) {
            return; // who fell silent may be cut off from the registry alone, and is all that is known
        }
        if (toldAddresses) {
            toldAddresses = false;
            channelContext.execute(() -> dropConnections(channel));
        }
        Status none = Status.UNAVAILABLE.withDescription(why(known, state, addresses.awaited()));
        channel.onResult(result(StatusOr.fromStatus(none), serviceConfig));
    }

    /**
     * Has a channel leave every instance that it calls. An error or an empty list would not do: round_robin, like most policies but
     * pick_first, answers both by going on with the connections that it has (MultiChildLoadBalancer.handleNameResolutionError
     * of grpc-util).
     *
     * <p>So whatever policy there is gets an address that leads nowhere in place of all others. Then pick_first takes its
     * turn, for no longer than this takes, so that nothing is left that would try to connect there. A channel that takes no service
     * config from resolvers keeps to its policy, which fails calls for want of a connection.
     */
    private void dropConnections(Listener2 channel) {
        channel.onResult2(result(StatusOr.fromValue(List.of(NOWHERE)), serviceConfig));
        channel.onResult2(result(StatusOr.fromValue(List.of()), pickFirst));
        channel.onResult2(result(StatusOr.fromValue(List.of()), serviceConfig));
    }

    private static ResolutionResult result(
            StatusOr<List<EquivalentAddressGroup>> addresses, @Nullable ConfigOrError serviceConfig) {
        ResolutionResult.Builder result = ResolutionResult.newBuilder().setAddressesOrError(addresses);
        if (serviceConfig != null) {
            result.setServiceConfig(serviceConfig);
        }
        return result.build();
    }

    private StatusOr<List<EquivalentAddressGroup>> failure(Throwable e) {
        return StatusOr.fromStatus(Status.UNAVAILABLE
                .withDescription("the registry cannot be asked for " + name() + ": " + e.getMessage())
                .withCause(e));
    }

    private List<Instance> callable(ServiceSnapshot known) {
        Selection callable = options.health().select(known.all());
        return options.zone().select(callable.instances()).instances();
    }

    private static boolean isFirstAnswerDue(WatchState state) {
        return state instanceof WatchState.Connecting connecting && connecting.cause() == null;
    }

    private String name() {
        return target.namespace() + '/' + target.service();
    }

    private String why(ServiceSnapshot known, WatchState state, boolean awaited) {
        if (state instanceof WatchState.Rejected rejected) {
            return "the registry refuses to be asked for " + name() + ": "
                    + rejected.cause().getMessage();
        }
        if (state.refusal().isPresent()) {
            return "the registry refuses this caller: " + state.refusal().get().getMessage();
        }
        if (known.source() == ServiceSnapshot.Source.NONE) {
            return "the registry has not been reached, and nothing is known of " + name();
        }
        String reason = awaited ? "its hosts are being looked up" : "none has an address";
        return "no instance of " + name() + " can be called: "
                + known.whyNoneHealthy().map(EmptyReason::name).orElse(reason);
    }
}
