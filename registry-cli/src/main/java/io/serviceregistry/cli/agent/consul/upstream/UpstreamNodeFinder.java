package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.util.NetUtil;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeDetails;
import io.serviceregistry.client.NodeStatus;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.internal.LastKnownHostResolver;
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
import java.util.stream.Stream;

/**
 * Finds the Consul API of the registry. If the agent was given the address of a member, it uses all members, each of which reports its Consul
 * address in its status. If it was given only other addresses, such as a load balancer's, it stays on {@linkplain BalancerRoute their hosts},
 * and uses the members only while none of those hosts responds with a leader. Blocks, and is confined to one thread.
 */
public final class UpstreamNodeFinder {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    /** How long probes may delay the first heartbeat. Covers a connect timeout at a route's first port, and a response at its second. */
    private static final Duration MAX_PROBE_WAIT = Duration.ofMillis(2_500);

    private final RegistryClient client;
    private final List<String> grpcAddresses;
    private final List<String> fixed;
    private final ConsulUpstream upstream;
    private final UpstreamAddresses addresses =
            new UpstreamAddresses(new LastKnownHostResolver(InetAddress::getAllByName));
    // The last known addresses, retained while a node does not respond.
    private final Map<String, String> consulByMemberId = new HashMap<>();
    private final Map<String, String> grpcByNodeId = new HashMap<>();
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
        routes.values().forEach(BalancerRoute::applySearch);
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
        List<NodeDetails<Member>> details = client.listMemberDetails();
        members = details.stream().map(NodeDetails::value).toList();
        // A read replica lists the members without gRPC addresses. Its clients must not move to them.
        List<String> usable = members.stream()
                .filter(member -> !member.grpcAddress().isEmpty())
                .map(Member::nodeId)
                .toList();
        consulByMemberId.keySet().retainAll(usable);
        grpcByNodeId.clear();
        for (NodeDetails<Member> member : details) {
            String id = member.value().nodeId();
            grpcByNodeId.put(id, member.value().grpcAddress());
            member.replicas().forEach(replica -> grpcByNodeId.put(replica.nodeId(), replica.grpcAddress()));
            if (member.value().status() != null && usable.contains(id)) {
                consulByMemberId.put(id, member.consulAddress());
            }
        }
        return consulByMemberId.size() == usable.size();
    }

    /** Queries the configured addresses that are not a member's own. */
    private void learnRoutes() {
        List<String> others = grpcAddresses.stream()
                .filter(address ->
                        members.stream().noneMatch(member -> addresses.isSame(address, member.grpcAddress())))
                .toList();
        givenMember = others.size() < grpcAddresses.size();
        Map<String, CompletableFuture<Optional<NodeDetails<NodeStatus>>>> responses = new HashMap<>();
        for (String address : others) {
            if (isAddress(address)) {
                responses.put(
                        address,
                        client.async()
                                .statusDetails(address)
                                .handle((status, failure) -> Optional.ofNullable(status))
                                .completeOnTimeout(Optional.empty(), STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            }
        }
        responses.forEach((address, response) -> response.join()
                .ifPresent(status -> routes.computeIfAbsent(address, BalancerRoute::new)
                        .update(
                                grpcByNodeId.getOrDefault(
                                        status.value().header().nodeId(), ""),
                                status.consulAddress(),
                                probe())));
    }

    /** Waits until one route is confirmed or all probes have failed. If the members can be used meanwhile, waits only briefly. */
    private void awaitRoute() {
        if (!isRouteConfirmed()) {
            CompletableFuture<Boolean> confirmed =
                    ConsulApiProbe.anyTrue(routes.values().stream().map(BalancerRoute::searchResult));
            if (!consulByMemberId.isEmpty()) {
                var unused = confirmed.completeOnTimeout(false, MAX_PROBE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
            }
            confirmed.join();
        }
        routes.values().forEach(BalancerRoute::applySearch);
    }

    private boolean isRouteConfirmed() {
        return routes.values().stream().anyMatch(BalancerRoute::isConfirmed);
    }

    /** Returns the confirmed addresses. A guess is the last resort, because each attempt at a wrong port delays the heartbeat. */
    private List<String> routeAddresses() {
        boolean mayGuess = !isRouteConfirmed() && consulByMemberId.isEmpty();
        return routes.values().stream()
                .filter(route -> route.isConfirmed() || mayGuess)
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
        boolean unconfirmed = !givenMember
                && !isRouteConfirmed()
                && routes.values().stream()
                        .anyMatch(route -> route.findAddress().isPresent());
        advice = unconfirmed
                ? "found no Consul API at the hosts of " + String.join(",", grpcAddresses)
                        + "; if that is a load balancer, pass its address for that API in --consul-servers"
                : "";
        publish(learned.stream(), !givenMember, reasonIfEmpty);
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
