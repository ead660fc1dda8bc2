package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.cluster.ReplicaStatusReport;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.compose.ComposeException;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Member;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the nodes of a Compose cluster through their published ports. It runs nothing in their containers, where a second JVM would
 * compete with the node for memory and CPU time.
 */
final class PublishedCluster {
    private final CliInvocationContext session;
    private final ComposeProject compose;
    private final List<ComposeNode> nodes;
    private final Map<ComposeNode, String> addresses = new LinkedHashMap<>();

    private PublishedCluster(CliInvocationContext session, ComposeProject compose, List<ComposeNode> nodes) {
        this.session = session;
        this.compose = compose;
        this.nodes = nodes;
    }

    /**
     * Finds the voters and the read replicas of the first node's cluster.
     *
     * @param startTimeout how long to wait for nodes that are starting
     */
    static PublishedCluster find(
            CliInvocationContext session, ComposeProject compose, List<ComposeNode> nodes, Duration startTimeout) {
        PublishedCluster cluster = new PublishedCluster(session, compose, nodes);
        PollingDeadline deadline = PollingDeadline.of(session.clock(), startTimeout, Duration.ofSeconds(1));
        cluster.add(cluster.awaitMembers(deadline).stream()
                .collect(Collectors.toMap(Member::getNodeId, Member::getGrpcAddress)));
        if (nodes.stream().anyMatch(ComposeNode::isReadReplica)) {
            cluster.addReadReplicas(deadline);
        }
        return cluster;
    }

    /** Creates a client that uses only the given addresses, because the nodes' advertised names do not resolve outside the containers. */
    RegistryClient connect(List<String> published) {
        RegistryClient.Builder client =
                RegistryClient.builder().name("chaos").addresses(published).learnMembers(false);
        return session.credentialsResolver().explicit().applyTo(client).build();
    }

    /** Returns each node with the address of its published gRPC port. */
    Map<ComposeNode, String> addresses() {
        return addresses;
    }

    Map<String, String> voterAddresses() {
        Map<String, String> voters = new LinkedHashMap<>();
        addresses.forEach((node, address) -> {
            if (!node.isReadReplica()) {
                voters.put(node.id(), address);
            }
        });
        return voters;
    }

    /** Tries each published port of the first node, because only its configuration says which one serves gRPC. */
    private List<Member> awaitMembers(PollingDeadline deadline) {
        ComposeNode first = nodes.get(0);
        session.terminal().notice("waiting for the member list from " + first.id());
        Map<Integer, String> errors = new TreeMap<>();
        do {
            for (int port : compose.publishedPorts(first)) {
                try (RegistryClient client = connect(List.of(compose.publishedAddress(first, port)))) {
                    return AdminCalls.of(client)
                            .call(AdminServiceGrpc.getListMembersMethod())
                            .getMembersList();
                } catch (AccessRefusedException e) {
                    throw new ComposeException(first.id() + " denied access: " + e.getMessage());
                } catch (RegistryException e) {
                    errors.put(port, "port " + port + ": " + e.getMessage());
                }
            }
        } while (!errors.isEmpty() && deadline.pause());
        throw new CliException(
                CliExitCode.UNAVAILABLE,
                "NOT_HEALTHY",
                "cannot get the cluster status from " + first.id() + ": "
                        + (errors.isEmpty()
                                ? "it does not run, or publishes no port"
                                : String.join("; ", errors.values())));
    }

    private void addReadReplicas(PollingDeadline deadline) {
        try (ClusterInspector voters = ClusterInspector.of(session, voterAddresses())) {
            deadline.await(() -> voters.poll().isServing()); // if they never serve, the run reports that
            add(voters.poll().replicas().all().stream()
                    .collect(Collectors.toMap(
                            ReplicaStatusReport::id,
                            replica -> replica.descriptor().grpc())));
        }
        nodes.stream()
                .filter(node -> node.isReadReplica() && !addresses.containsKey(node))
                .forEach(node ->
                        session.terminal().notice("Skipping " + node.id() + ", which does not report to the cluster"));
    }

    private void add(Map<String, String> advertisedById) {
        for (ComposeNode node : nodes) {
            String advertised = advertisedById.get(node.id());
            if (advertised != null) {
                int port = Integer.parseInt(advertised.substring(advertised.lastIndexOf(':') + 1));
                addresses.put(node, compose.publishedAddress(node, port));
            }
        }
    }
}
