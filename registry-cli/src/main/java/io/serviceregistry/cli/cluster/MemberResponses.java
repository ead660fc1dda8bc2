package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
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

/**
 * The responses of all cluster members to one request.
 *
 * @param byNode the response of each member that responded, sorted by node id
 * @param failedNodes the error for each member that did not respond, sorted by node id
 */
public record MemberResponses<T>(Map<String, T> byNode, Map<String, String> failedNodes) {
    /**
     * Queries all members. Tries {@code addresses} first, because advertised addresses may be unreachable, as from outside a container
     * network.
     *
     * @param request sends the request to the node with the given address
     * @throws RegistryException if no node responds
     */
    public static <T> MemberResponses<T> gather(
            RegistryClient client,
            List<String> addresses,
            Function<String, CompletableFuture<T>> request,
            Function<T, AnswerHeader> header) {
        List<Member> members = client.listMembers().members();
        Map<String, T> byNode = new TreeMap<>();
        Map<String, RegistryException> failures = new LinkedHashMap<>();
        queryAll(addresses, request, failures)
                .forEach(response -> byNode.put(header.apply(response).nodeId(), response));
        List<String> advertised = members.stream()
                .filter(member -> !byNode.containsKey(member.nodeId()))
                .map(Member::grpcAddress)
                .filter(address -> !addresses.contains(address))
                .toList();
        queryAll(advertised, request, failures)
                .forEach(response -> byNode.put(header.apply(response).nodeId(), response));
        Map<String, String> failedNodes = new TreeMap<>();
        for (Member member : members) {
            if (!byNode.containsKey(member.nodeId())) {
                RegistryException failure = failures.get(member.grpcAddress());
                failedNodes.put(
                        member.nodeId(),
                        failure == null ? "another node has its address" : String.valueOf(failure.getMessage()));
            }
        }
        if (byNode.isEmpty()) {
            throw Collections.max(failures.values(), Comparator.comparing(AccessRefusedException.class::isInstance));
        }
        return new MemberResponses<>(byNode, failedNodes);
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
