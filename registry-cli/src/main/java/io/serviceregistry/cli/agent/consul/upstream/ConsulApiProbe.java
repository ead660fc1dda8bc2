package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.client.AccessMode;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests whether an address leads to the Consul API of this cluster. Sends no credentials, because another program may listen there. */
record ConsulApiProbe(ConsulUpstream upstream, UpstreamAddresses addresses, List<Member> members) {
    /** The response of a node that knows no leader, with or without access control. */
    private static final String NO_LEADER = "\"\"";

    /** Completes with the first address that responds, even without a leader. An address is contacted only after those before it have failed. */
    CompletableFuture<Optional<String>> findFirst(List<String> candidates, Duration timeout) {
        CompletableFuture<Optional<String>> result = CompletableFuture.completedFuture(Optional.empty());
        for (String address : candidates) {
            List<UpstreamNode> nodes = addresses.resolve(address); // blocks, so it must not run on the event loop
            result = result.thenCompose(found -> found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : anyResponds(nodes, timeout, this::isOfThisCluster)
                            .thenApply(ok -> ok ? Optional.of(address) : Optional.empty()));
        }
        return result;
    }

    /** Completes with true if one IP address of the host leads to a node that knows a leader. A node that is cut off knows none. */
    CompletableFuture<Boolean> hasLeader(String address, Duration timeout) {
        return anyResponds(
                addresses.resolve(address),
                timeout,
                reply -> isOfThisCluster(reply) && !reply.body().strip().equals(NO_LEADER));
    }

    /** Completes with true as soon as one result is true, and with false once all are false. */
    static CompletableFuture<Boolean> anyTrue(Stream<CompletableFuture<Boolean>> results) {
        CompletableFuture<Boolean> any = new CompletableFuture<>();
        CompletableFuture<?>[] all = results.map(result -> result.thenApply(ok -> ok && any.complete(true)))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(all).whenComplete((done, failure) -> any.complete(false));
        return any;
    }

    private CompletableFuture<Boolean> anyResponds(
            List<UpstreamNode> nodes, Duration timeout, Predicate<ConsulReply> expected) {
        UpstreamRequest request =
                UpstreamRequest.of(HttpMethod.GET, "status/leader", "", ConsulCredential.ofCaller(""), timeout);
        return anyTrue(nodes.stream().map(node -> upstream.callAt(node, request).thenApply(expected::test)));
    }

    /** With access control, an anonymous caller gets the node's address in place of the leader's, and TLS identifies the cluster instead. */
    private boolean isOfThisCluster(ConsulReply reply) {
        String leader = reply.body().strip();
        return reply.isOk()
                && leader.matches("\"[^\"]*\"")
                && (leader.equals(NO_LEADER)
                        || members.stream()
                                .anyMatch(member ->
                                        leader.equals('"' + member.raftAddress() + '"') || enforcesAccess(member)));
    }

    private static boolean enforcesAccess(Member member) {
        NodeStatus status = member.status();
        return status != null && status.accessMode() == AccessMode.CLOSED;
    }
}
