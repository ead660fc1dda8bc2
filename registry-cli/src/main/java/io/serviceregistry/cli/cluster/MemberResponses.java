package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The responses of all cluster members and read replicas to one request.
 *
 * @param byNode the response of each member that responded, sorted by node id
 * @param failedNodes the error for each member that did not respond, sorted by node id
 */
public record MemberResponses<T>(Map<String, T> byNode, Map<String, String> failedNodes) {
    /**
     * Queries all nodes. Tries {@code addresses} first, because advertised addresses may be unreachable, as from outside a container
     * network.
     *
     * @param request sends the request to the node with the given address
     * @throws RegistryException if no node responds
     */
    public static <T> MemberResponses<T> gather(
            AdminCalls admin,
            List<String> addresses,
            Function<String, CompletableFuture<T>> request,
            Function<T, String> nodeId) {
        Map<String, String> nodes = advertisedAddresses(admin);
        Map<String, T> byNode = new TreeMap<>();
        Map<String, RegistryException> failures = new LinkedHashMap<>();
        queryAll(addresses, request, failures).forEach(response -> byNode.put(nodeId.apply(response), response));
        List<String> advertised = nodes.entrySet().stream()
                .filter(node -> !byNode.containsKey(node.getKey()))
                .map(Map.Entry::getValue)
                .filter(address -> !address.isEmpty() && !addresses.contains(address))
                .toList();
        queryAll(advertised, request, failures).forEach(response -> byNode.put(nodeId.apply(response), response));
        Map<String, String> failedNodes = new TreeMap<>();
        nodes.forEach((id, address) -> {
            if (!byNode.containsKey(id)) {
                failedNodes.put(id, describeFailure(address, failures.get(address)));
            }
        });
        if (byNode.isEmpty()) {
            throw Collections.max(failures.values(), Comparator.comparing(AccessRefusedException.class::isInstance));
        }
        return new MemberResponses<>(byNode, failedNodes);
    }

    /** Returns the gRPC addresses by node id. Those of the members are empty if a replica responds. */
    private static Map<String, String> advertisedAddresses(AdminCalls admin) {
        Map<String, String> addresses = new TreeMap<>();
        for (Member member : admin.call(AdminServiceGrpc.getListMembersMethod()).getMembersList()) {
            addresses.put(member.getNodeId(), member.getGrpcAddress());
            member.getStatus()
                    .getReplicasList()
                    .forEach(replica -> addresses.put(replica.getNodeId(), replica.getGrpcAddress()));
        }
        return addresses;
    }

    private static String describeFailure(String address, @Nullable RegistryException failure) {
        if (address.isEmpty()) {
            return "a read replica does not reveal its address: pass the voters as --address";
        }
        return failure == null ? "another node has its address" : String.valueOf(failure.getMessage());
    }

    /** Calls the nodes concurrently, so that the timeouts of unresponsive nodes do not add up. */
    private static <T> List<T> queryAll(
            List<String> addresses,
            Function<String, CompletableFuture<T>> request,
            Map<String, RegistryException> failures) {
        Map<String, CompletableFuture<T>> calls = new LinkedHashMap<>();
        addresses.forEach(address -> calls.put(address, request.apply(address)));
        List<T> responses = new ArrayList<>();
        calls.forEach((address, call) -> {
            try {
                responses.add(call.join());
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof RegistryException failure)) {
                    throw e;
                }
                failures.put(address, failure);
            }
        });
        return responses;
    }
}
