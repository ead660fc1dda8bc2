package io.serviceregistry.internal;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC policy for a host name with several addresses. It dials them in their {@link AddressOrder}, and keeps the first connection that
 * completes its handshake. It dials the next address as soon as one fails or is late. The late handshake continues, because a busy node may
 * have queued it. gRPC's {@code pick_first} would wait 30 s for an address that loses packets, and forever for a frozen server.
 *
 * <p>The states are those of {@code pick_first}. CONNECTING leads to READY, or to TRANSIENT_FAILURE once every address has failed. That state
 * lasts until one of gRPC's own retries succeeds. A lost connection leads to IDLE, and the next call to CONNECTING.
 *
 * <p>Confined to the channel's synchronization context.
 */
final class FirstReadyLoadBalancer extends LoadBalancer {
    static final Attributes.Key<AddressOrder> ORDER = Attributes.Key.create("io.serviceregistry.address-order");

    private static final String NAME = "registry_first_ready";

    /** Lets the second address respond within the first attempt of a call. */
    private static final long FIRST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The delay doubles up to this limit, so that a starting fleet does not queue a handshake at every address. */
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(8);

    static {
        // A service file would be lost in an application that merges its jars.
        LoadBalancerRegistry.getDefaultRegistry().register(new Provider());
    }

    private final Helper channel;
    private final Queue<SocketAddress> untried = new ArrayDeque<>();
    private final Map<SocketAddress, Subchannel> dialed = new HashMap<>();
    private final Map<SocketAddress, Status> failures = new HashMap<>();
    private List<SocketAddress> addresses = List.of();
    private AddressOrder order = new AddressOrder();
    private ConnectivityState state = ConnectivityState.CONNECTING;
    private @Nullable ScheduledHandle timer;

    private FirstReadyLoadBalancer(Helper channel) {
        this.channel = channel;
    }

    /** Returns the service config that selects this policy. */
    static Map<String, ?> serviceConfig() {
        return Map.of("loadBalancingConfig", List.of(Map.of(NAME, Map.of())));
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        Set<SocketAddress> former = Set.copyOf(addresses);
        addresses = resolved.getAddresses().stream()
                .flatMap(group -> group.getAddresses().stream())
                .distinct()
                .toList();
        order = Objects.requireNonNullElse(resolved.getAttributes().get(ORDER), order);
        boolean dialing = state == ConnectivityState.CONNECTING || state == ConnectivityState.TRANSIENT_FAILURE;
        if (dialing && !former.equals(Set.copyOf(addresses))) {
            connect();
        }
        return Status.OK;
    }

    @Override
    public void handleNameResolutionError(Status error) {
        if (addresses.isEmpty()) {
            publish(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(error));
        }
    }

    @Override
    public void requestConnection() {
        if (state == ConnectivityState.IDLE) {
            connect();
        }
    }

    @Override
    public void shutdown() {
        state = ConnectivityState.SHUTDOWN;
        closeAll();
    }

    private void connect() {
        closeAll();
        untried.addAll(order.sort(addresses));
        publish(ConnectivityState.CONNECTING, PickResult.withNoResult());
        dialNext();
    }

    private void dialNext() {
        SocketAddress address = untried.poll();
        if (address == null) {
            return;
        }
        cancelTimer();
        timer = channel.getSynchronizationContext()
                .schedule(
                        () -> {
                            order.avoid(address);
                            dialNext();
                        },
                        ExponentialDelay.nanos(FIRST_DELAY_NANOS, dialed.size() - failures.size(), MAX_DELAY_NANOS),
                        TimeUnit.NANOSECONDS,
                        channel.getScheduledExecutorService());
        Subchannel subchannel = channel.createSubchannel(CreateSubchannelArgs.newBuilder()
                .setAddresses(new EquivalentAddressGroup(address))
                .build());
        dialed.put(address, subchannel);
        subchannel.start(next -> {
            if (subchannel.equals(dialed.get(address))) {
                onState(address, subchannel, next);
            }
        });
        subchannel.requestConnection();
    }

    private void onState(SocketAddress address, Subchannel subchannel, ConnectivityStateInfo next) {
        if (next.getState() == ConnectivityState.READY) {
            dialed.remove(address);
            closeAll();
            dialed.put(address, subchannel);
            order.onConnected(address);
            publish(ConnectivityState.READY, PickResult.withSubchannel(subchannel));
        } else if (state == ConnectivityState.READY) {
            closeAll();
            publish(ConnectivityState.IDLE, PickResult.withNoResult());
            channel.refreshNameResolution();
        } else if (next.getState() == ConnectivityState.TRANSIENT_FAILURE) {
            onFailure(address, next.getStatus());
        }
    }

    private void onFailure(SocketAddress address, Status failure) {
        if (failures.put(address, failure) == null) {
            dialNext();
        }
        if (failures.size() == addresses.size()) {
            cancelTimer();
            Status reported =
                    Collections.max(failures.values(), Comparator.comparingInt(FirstReadyLoadBalancer::progress));
            publish(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(reported));
        }
        if (untried.isEmpty()) {
            channel.refreshNameResolution();
        }
    }

    /** Ranks a failure by how far the connection got. A TLS error explains more than a closed port, or a missing IPv6 route. */
    private static int progress(Status failure) {
        if (failure.getCause() instanceof ConnectException) {
            return 1;
        }
        return failure.getCause() instanceof SocketException ? 0 : 2;
    }

    private void closeAll() {
        cancelTimer();
        dialed.values().forEach(Subchannel::shutdown);
        dialed.clear();
        untried.clear();
        failures.clear();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }

    private void publish(ConnectivityState next, PickResult result) {
        state = next;
        channel.updateBalancingState(next, new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs call) {
                if (next == ConnectivityState.IDLE) {
                    channel.getSynchronizationContext().execute(FirstReadyLoadBalancer.this::requestConnection);
                }
                return result;
            }
        });
    }

    private static final class Provider extends LoadBalancerProvider {
        private static final int PRIORITY = 5; // gRPC's default

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public int getPriority() {
            return PRIORITY;
        }

        @Override
        public String getPolicyName() {
            return NAME;
        }

        @Override
        public LoadBalancer newLoadBalancer(Helper channel) {
            return new FirstReadyLoadBalancer(channel);
        }
    }
}
