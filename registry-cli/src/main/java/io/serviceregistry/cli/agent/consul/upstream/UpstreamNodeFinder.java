package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.util.NetUtil;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeDetails;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.internal.LastKnownHostResolver;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the Consul API of the registry's nodes, each of which reports its address in its status. A node is tried at its advertised address,
 * and at the host through which the user reaches its gRPC port. Blocks, and is confined to one thread.
 */
public final class UpstreamNodeFinder {
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]]+)]|([^:/\\s]+)):([0-9]{1,5})");
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private final RegistryClient client;
    private final List<String> grpcAddresses;
    private final List<String> fixed;
    private final ConsulUpstream upstream;
    private final LastKnownHostResolver resolver = new LastKnownHostResolver(InetAddress::getAllByName);
    // The last known addresses, retained while a node does not respond.
    private final Map<String, String> byNodeId = new HashMap<>();
    private final Map<String, String> byGrpcAddress = new HashMap<>();

    private volatile String localAddress = "";

    /** Creates a finder. If {@code fixed} is not empty, only those addresses are used. */
    public UpstreamNodeFinder(
            RegistryClient client, List<String> grpcAddresses, List<String> fixed, ConsulUpstream upstream) {
        this.client = client;
        this.grpcAddresses = grpcAddresses;
        this.fixed = fixed;
        this.upstream = upstream;
    }

    public static boolean isAddress(String text) {
        Matcher address = ADDRESS.matcher(text);
        return address.matches() && Integer.parseInt(address.group(3)) <= 65_535;
    }

    /** Returns this host's address on the route to the nodes, or an empty string if it is not known yet. Thread-safe. */
    public String localAddress() {
        return localAddress;
    }

    /** Updates the nodes and the TLS settings. Returns false if the address of a member is still unknown. */
    public boolean refresh() {
        upstream.identity().reloadTls();
        if (!fixed.isEmpty()) {
            publish(fixed.stream(), "no host of --consul-servers can be resolved");
            return true;
        }
        boolean complete = false;
        String reason = "no node of the registry serves the Consul API; set consul.enabled on the nodes";
        try {
            // A read replica lists the members without gRPC addresses. Its clients must not move to them.
            List<NodeDetails<Member>> details = client.listMemberDetails().stream()
                    .filter(member -> !member.value().grpcAddress().isEmpty())
                    .toList();
            List<Member> members = details.stream().map(NodeDetails::value).toList();
            byNodeId.keySet().retainAll(members.stream().map(Member::nodeId).toList());
            for (NodeDetails<Member> member : details) {
                if (member.value().status() != null) {
                    byNodeId.put(member.value().nodeId(), member.consulAddress());
                }
            }
            publish(learned(), reason);
            learnConfiguredHosts(members);
            complete = members.isEmpty() ? !byGrpcAddress.isEmpty() : byNodeId.size() == members.size();
        } catch (RegistryException e) {
            reason = "cannot list the members of the registry: " + e.getMessage();
        }
        publish(learned(), reason);
        return complete;
    }

    /** Queries the configured addresses that no member advertises, such as the published ports of containers. */
    private void learnConfiguredHosts(List<Member> members) {
        Map<String, CompletableFuture<String>> responses = new HashMap<>();
        for (String address : grpcAddresses) {
            if (members.stream().noneMatch(member -> member.grpcAddress().equals(address))) {
                responses.put(
                        address,
                        client.async()
                                .statusDetails(address)
                                .handle((status, failure) -> status == null ? "" : status.consulAddress())
                                .completeOnTimeout("", STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            }
        }
        responses.forEach((address, response) -> {
            String advertised = response.join();
            if (isAddress(advertised) && isAddress(address)) {
                byGrpcAddress.put(
                        address,
                        address.substring(0, address.lastIndexOf(':'))
                                + advertised.substring(advertised.lastIndexOf(':')));
            }
        });
    }

    private Stream<String> learned() {
        return Stream.concat(byGrpcAddress.values().stream(), byNodeId.values().stream());
    }

    private void publish(Stream<String> addresses, String reasonIfEmpty) {
        List<UpstreamNode> nodes = new ArrayList<>(addresses
                .filter(UpstreamNodeFinder::isAddress)
                .flatMap(this::resolve)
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
        upstream.setNodes(nodes, reasonIfEmpty);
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

    private Stream<UpstreamNode> resolve(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon).replaceAll("[\\[\\]]", "");
        int port = Integer.parseInt(address.substring(colon + 1));
        try {
            return Stream.of(resolver.addresses(host))
                    .map(each -> new UpstreamNode(host, new InetSocketAddress(each, port)));
        } catch (UnknownHostException e) {
            return Stream.empty();
        }
    }
}
