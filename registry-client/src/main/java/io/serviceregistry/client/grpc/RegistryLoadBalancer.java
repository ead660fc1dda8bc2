package io.serviceregistry.client.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.balance.OutlierEjection;
import io.serviceregistry.client.balance.ZonePreference;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC load balancing policy {@link ResolverOptions#WEIGHTED_POLICY}. It connects to every instance, and lets a {@link Balancer} choose
 * among the connected ones. A call thus never goes to an instance that refuses connections. A working connection is never given up for an
 * instance that has not connected yet.
 *
 * <p>Confined to the channel's synchronization context. Its pickers are thread-safe.
 */
final class RegistryLoadBalancer extends LoadBalancer {
    /** How long the first calls wait for the preferred zone after another zone has connected. Otherwise they would race to any zone. */
    private static final long ZONE_WAIT_MILLIS = 500;

    private final Helper channel;
    private final OutlierEjection outliers = OutlierEjection.defaults();
    private Map<Target, Connection> connections = new LinkedHashMap<>();
    private ZonePreference zone = ZonePreference.of("");

    /** The working connections that the resolver has replaced. They get the calls until one of {@link #connections} is ready. */
    private final List<Connection> displaced = new ArrayList<>();

    private boolean mayWaitForZone = true;
    private @Nullable ScheduledHandle zoneWait;

    /** The identity of a connection. It ignores the order of the addresses, which DNS servers rotate. */
    private record Target(InstanceKey key, Set<SocketAddress> addresses) {}

    private RegistryLoadBalancer(Helper channel) {
        this.channel = channel;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        BalancedTargets targets =
                Objects.requireNonNullElse(resolved.getAttributes().get(BalancedTargets.KEY), BalancedTargets.NONE);
        Set<EquivalentAddressGroup> preferred = new HashSet<>(resolved.getAddresses());
        Map<Target, Connection> unused = connections;
        connections = new LinkedHashMap<>();
        zone = targets.zone();
        targets.groups().forEach((instance, group) -> {
            Target target = new Target(instance.key(), Set.copyOf(group.getAddresses()));
            Connection connection = unused.get(target);
            if (connection == null || connection.failedBeforeRestartOf(instance)) {
                connection = new Connection(instance, group);
                connection.start();
            } else {
                unused.remove(target);
            }
            connection.instance = instance;
            connection.preferred = preferred.contains(group);
            connections.put(target, connection);
        });
        displaced.addAll(unused.values());
        if (!displaced.isEmpty()) {
            Set<Instance> retainable = new HashSet<>(targets.retainable());
            closeDisplaced(each -> !retainable.contains(each.instance));
        }
        publish();
        return Status.OK;
    }

    @Override
    public void handleNameResolutionError(Status error) {
        if (displaced.isEmpty() && connections.values().stream().noneMatch(Connection::isReady)) {
            publish(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(error));
        }
    }

    @Override
    public void shutdown() {
        connections.values().forEach(Connection::close);
        connections.clear();
        closeDisplaced(each -> true);
        if (zoneWait != null) {
            zoneWait.cancel();
        }
    }

    private void publish() {
        List<Connection> ready =
                connections.values().stream().filter(Connection::isReady).toList();
        closeDisplaced(each -> !ready.isEmpty() || !each.isReady());
        if (!displaced.isEmpty()) {
            publishReady(displaced);
        } else if (connections.values().stream().allMatch(Connection::hasFailed)) {
            Status failure = connections.values().stream()
                    .map(each -> each.state.getStatus())
                    .findFirst()
                    .orElse(Status.UNAVAILABLE.withDescription("the registry: resolver has supplied no instance"));
            publish(ConnectivityState.TRANSIENT_FAILURE, PickResult.withError(failure));
        } else if (ready.isEmpty()) {
            publish(ConnectivityState.CONNECTING, PickResult.withNoResult());
        } else if (mayWaitForZone && isZoneConnecting()) {
            startZoneWait();
            publish(ConnectivityState.CONNECTING, PickResult.withNoResult());
        } else {
            publishReady(ready);
        }
    }

    private boolean isZoneConnecting() {
        List<Connection> preferred = connections.values().stream()
                .filter(each -> each.preferred && !each.hasFailed())
                .toList();
        return !preferred.isEmpty() && preferred.stream().noneMatch(Connection::isReady);
    }

    private void startZoneWait() {
        if (zoneWait == null) {
            Runnable end = () -> {
                if (mayWaitForZone) {
                    mayWaitForZone = false;
                    publish();
                }
            };
            zoneWait = channel.getSynchronizationContext()
                    .schedule(end, ZONE_WAIT_MILLIS, TimeUnit.MILLISECONDS, channel.getScheduledExecutorService());
        }
    }

    private void closeDisplaced(Predicate<Connection> condition) {
        displaced.stream().filter(condition).forEach(Connection::close);
        displaced.removeIf(each -> each.closed);
    }

    private void publishReady(List<Connection> ready) {
        mayWaitForZone = false;
        channel.updateBalancingState(
                ConnectivityState.READY,
                new BalancedSubchannelPicker(
                        ready.stream().map(each -> each.instance).toList(),
                        ready.stream().collect(Collectors.toMap(each -> each.instance.key(), each -> each.subchannel)),
                        zone,
                        outliers));
    }

    private void publish(ConnectivityState state, PickResult result) {
        channel.updateBalancingState(state, new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs call) {
                return result;
            }
        });
    }

    /** The subchannel of one instance. After a failure, it counts as failed until it is ready, so that calls do not wait for each attempt. */
    private final class Connection {
        private final Subchannel subchannel;
        private Instance instance;
        private ConnectivityStateInfo state = ConnectivityStateInfo.forNonError(ConnectivityState.CONNECTING);
        private boolean preferred;
        private boolean closed;

        Connection(Instance instance, EquivalentAddressGroup group) {
            this.instance = instance;
            this.subchannel = channel.createSubchannel(
                    CreateSubchannelArgs.newBuilder().setAddresses(group).build());
        }

        void start() {
            subchannel.start(this::onState);
            subchannel.requestConnection();
        }

        void close() {
            closed = true;
            subchannel.shutdown();
        }

        boolean isReady() {
            return state.getState() == ConnectivityState.READY;
        }

        boolean hasFailed() {
            return state.getState() == ConnectivityState.TRANSIENT_FAILURE;
        }

        /** Returns true if a new process would otherwise wait for the reconnect backoff of its predecessor. */
        boolean failedBeforeRestartOf(Instance latest) {
            return hasFailed() && latest.leaseId() != instance.leaseId();
        }

        private void onState(ConnectivityStateInfo next) {
            if (closed || next.getState() == ConnectivityState.SHUTDOWN) {
                return;
            }
            boolean idle = next.getState() == ConnectivityState.IDLE;
            boolean failed = next.getState() == ConnectivityState.TRANSIENT_FAILURE;
            if (idle || failed) {
                channel.refreshNameResolution();
            }
            if (idle) {
                subchannel.requestConnection();
            }
            if (failed || isReady() || next.getState() == ConnectivityState.READY) {
                state = next;
                publish();
            }
        }
    }

    /** Makes the policy available by its name. */
    static final class Provider extends LoadBalancerProvider {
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
            return ResolverOptions.WEIGHTED_POLICY;
        }

        @Override
        public LoadBalancer newLoadBalancer(Helper channel) {
            return new RegistryLoadBalancer(channel);
        }
    }
}
