package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.util.NetUtil;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.LastKnownHostResolver;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.StatusResponse;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the Consul API of the registry. If the agent was given the address of a member, it uses all members, each of which reports its Consul
 * address in its status. If it was given only other addresses, such as a load balancer's, it stays on {@linkplain BalancerRoute their hosts},
 * and uses the members only while none of those hosts responds with a leader. Blocks, and is confined to one thread.
 */
public final class UpstreamNodeFinder {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    /** How long probes may delay the first heartbeat. Covers a connect timeout, so that a blocked port is reported at once. */
    private static final Duration MAX_PROBE_WAIT = Duration.ofMillis(2_500);

    private final RegistryClient client;
    private final List<String> grpcAddresses;
    private final List<String> fixed;
    private final ConsulUpstream upstream;
    private final UpstreamAddresses addresses =
            new UpstreamAddresses(new LastKnownHostResolver(InetAddress::getAllByName));
    // The last known addresses, retained while a node does not respond.
    private final Map<String, String> consulByMemberId = new HashMap<>();
    private final Map<String, BalancerRoute> routes = new HashMap<>();

    private List<Member> members = List.of();
    private boolean givenMember;
    private boolean routesFailing;
    private volatile String localAddress = "";
    private String advice = "";

    /** Creates a finder. If {@code fixed} is not empty, only those addresses are used. */
    public UpstreamNodeFinder(
            RegistryClient client, List<String> grpcAddresses, List<String> fixed, ConsulUpstream upstream) {
        this.client = client;
        this.grpcAddresses = grpcAddresses;
        this.fixed = fixed;
        this.upstream = upstream;
    }

    public static boolean isAddress(String text) {
        return UpstreamAddresses.isValid(text);
    }

    /** Returns what the user can do if no Consul API was found at the configured hosts, or an empty string. */
    public String advice() {
        return advice;
    }

    /** Returns true if a load balancer has failed or has been confirmed since the last refresh. */
    public boolean needsRefresh() {
        return routes.values().stream().anyMatch(BalancerRoute::hasNewAddress)
                || (!givenMember && !consulByMemberId.isEmpty() && !routes.isEmpty() && upstream.nodeFailed.get());
    }

    /** Returns this host's address on the route to the nodes, or an empty string if it is not known yet. Thread-safe. */
    public String localAddress() {
        return localAddress;
    }

    /** Updates the nodes and the TLS settings. Returns false if an address is still unknown, or if the members replace a load balancer. */
    public boolean refresh() {
        upstream.identity().reloadTls();
        if (!fixed.isEmpty()) {
            publish(fixed.stream(), true, "no host of --consul-servers can be resolved");
            return true;
        }
        routes.values().forEach(BalancerRoute::applyProbe);
        if (upstream.nodeFailed.getAndSet(false) || routesFailing) {
            // First, because the requests below may wait for the same load balancer.
            routesFailing = !givenMember
                    && !consulByMemberId.isEmpty()
                    && isRouteConfirmed()
                    && responding(routeAddresses()).isEmpty();
            if (routesFailing) {
                publishLearned("");
            }
        }
        boolean complete = false;
        String reason = "no node of the registry serves the Consul API; set consul.enabled on the nodes";
        try {
            boolean membersKnown = learnMembers();
            learnRoutes();
            awaitRoute();
            complete = givenMember ? membersKnown : isRouteConfirmed() && !routesFailing;
        } catch (RegistryException e) {
            reason = "cannot list the members of the registry: " + e.getMessage();
        }
        publishLearned(reason);
        return complete;
    }

    /** Returns true if every member has reported its Consul address. */
    private boolean learnMembers() {
        members = AdminCalls.of(client)
                .call(AdminServiceGrpc.getListMembersMethod())
                .getMembersList();
        // A read replica lists the members without gRPC addresses. Its clients must not move to them.
        List<String> usable = members.stream()
                .filter(member -> !member.getGrpcAddress().isEmpty())
                .map(Member::getNodeId)
                .toList();
        consulByMemberId.keySet().retainAll(usable);
        for (Member member : members) {
            String id = member.getNodeId();
            if (member.hasStatus() && usable.contains(id)) {
                consulByMemberId.put(id, member.getStatus().getConsulAddress());
            }
        }
        return consulByMemberId.size() == usable.size();
    }

    /** Queries the configured addresses that are not a member's own. */
    private void learnRoutes() {
        List<String> others = grpcAddresses.stream()
                .filter(address ->
                        members.stream().noneMatch(member -> addresses.isSame(address, member.getGrpcAddress())))
                .toList();
        givenMember = others.size() < grpcAddresses.size();
        Map<String, CompletableFuture<Optional<StatusResponse>>> responses = new HashMap<>();
        for (String address : others) {
            if (isAddress(address)) {
                responses.put(
                        address,
                        AdminCalls.of(client)
                                .at(address)
                                .callAsync(AdminServiceGrpc.getStatusMethod())
                                .handle((status, failure) -> Optional.ofNullable(status))
                                .completeOnTimeout(Optional.empty(), STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            }
        }
        responses.forEach((address, response) -> response.join()
                .ifPresent(status -> routes.computeIfAbsent(address, BalancerRoute::new)
                        .update(status.getConsulAddress(), probe())));
    }

    /** Waits until one route is confirmed or all probes have failed. If the members can be used meanwhile, waits only briefly. */
    private void awaitRoute() {
        if (!isRouteConfirmed()) {
            CompletableFuture<Boolean> confirmed =
                    ConsulApiProbe.anyTrue(routes.values().stream().map(BalancerRoute::probeResult));
            if (!consulByMemberId.isEmpty()) {
                var unused = confirmed.completeOnTimeout(false, MAX_PROBE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            }
            confirmed.join();
        }
        routes.values().forEach(BalancerRoute::applyProbe);
    }

    private boolean isRouteConfirmed() {
        return !routeAddresses().isEmpty();
    }

    /** Returns the confirmed addresses. No other is used, because another cluster may listen there. */
    private List<String> routeAddresses() {
        return routes.values().stream()
                .flatMap(route -> route.findAddress().stream())
                .toList();
    }

    /** Returns the addresses that respond with a leader. A node without one cannot accept heartbeats. */
    private List<String> responding(Collection<String> candidates) {
        Map<String, CompletableFuture<Boolean>> results = new HashMap<>();
        candidates.forEach(address -> results.put(address, probe().hasLeader(address, STATUS_TIMEOUT)));
        return results.entrySet().stream()
                .filter(result -> result.getValue().join())
                .map(Map.Entry::getKey)
                .toList();
    }

    private ConsulApiProbe probe() {
        return new ConsulApiProbe(upstream, addresses, members);
    }

    private void publishLearned(String reasonIfEmpty) {
        List<String> learned = new ArrayList<>(routeAddresses());
        if (givenMember || !isRouteConfirmed()) {
            learned.addAll(consulByMemberId.values());
        } else if (routesFailing) {
            learned.addAll(responding(consulByMemberId.values())); // a firewall may allow only the load balancer
        }
        String failed = routes.values().stream()
                .flatMap(route -> route.findFailedAddress().stream())
                .sorted()
                .collect(Collectors.joining(","));
        advice = givenMember || isRouteConfirmed() || failed.isEmpty()
                ? ""
                : "found no Consul API of this cluster at " + failed
                        + "; if a load balancer or a port mapping serves it at another port than the nodes do,"
                        + " pass that address in --consul-servers";
        publish(learned.stream(), !givenMember, advice.isEmpty() ? reasonIfEmpty : advice);
    }

    private void publish(Stream<String> known, boolean mayBeBalancers, String reasonIfEmpty) {
        List<UpstreamNode> nodes = new ArrayList<>(known.flatMap(address -> addresses.resolve(address).stream())
                .distinct()
                .toList());
        localAddress = nodes.stream()
                .flatMap(node -> findSourceAddress(node).stream())
                .min(Comparator.comparing(InetAddress::isLoopbackAddress)
                        .thenComparingInt(address -> address.getAddress().length)
                        .thenComparing(InetAddress::getHostAddress))
                .map(NetUtil::toAddressString)
                .orElse(localAddress);
        Collections.shuffle(nodes); // spreads the agents over the nodes
        upstream.setNodes(nodes, mayBeBalancers, reasonIfEmpty);
    }

    /** Asks the kernel for a route. Connecting a UDP socket sends nothing. */
    private static Optional<InetAddress> findSourceAddress(UpstreamNode node) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(node.address());
            return Optional.of(socket.getLocalAddress()).filter(address -> !address.isAnyLocalAddress());
        } catch (SocketException e) {
            return Optional.empty();
        }
    }
}
