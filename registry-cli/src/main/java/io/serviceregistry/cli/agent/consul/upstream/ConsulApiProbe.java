package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.client.AccessMode;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Tests whether an address leads to the Consul API of this cluster. Sends no credentials, because another program may listen there. */
record ConsulApiProbe(ConsulUpstream upstream, UpstreamAddresses addresses, List<Member> members) {

    /** Completes with the first address that responds. An address is contacted only after those before it have failed. */
    CompletableFuture<Optional<String>> findFirst(List<String> candidates, Duration timeout) {
        CompletableFuture<Optional<String>> result = CompletableFuture.completedFuture(Optional.empty());
        for (String address : candidates) {
            List<UpstreamNode> nodes = addresses.resolve(address); // blocks, so it must not run on the event loop
            result = result.thenCompose(found -> found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : anyResponds(nodes, timeout).thenApply(ok -> ok ? Optional.of(address) : Optional.empty()));
        }
        return result;
    }

    /** Completes with true if one IP address of the host responds. */
    CompletableFuture<Boolean> responds(String address, Duration timeout) {
        return anyResponds(addresses.resolve(address), timeout);
    }

    /** Completes with true as soon as one result is true, and with false once all are false. */
    static CompletableFuture<Boolean> anyTrue(Stream<CompletableFuture<Boolean>> results) {
        CompletableFuture<Boolean> any = new CompletableFuture<>();
        CompletableFuture<?>[] all = results.map(result -> result.thenApply(ok -> ok && any.complete(true)))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(all).whenComplete((done, failure) -> any.complete(false));
        return any;
    }

    private CompletableFuture<Boolean> anyResponds(List<UpstreamNode> nodes, Duration timeout) {
        UpstreamRequest request =
                UpstreamRequest.of(HttpMethod.GET, "status/leader", "", ConsulCredential.ofCaller(""), timeout);
        return anyTrue(nodes.stream().map(node -> upstream.callAt(node, request).thenApply(this::isOfThisCluster)));
    }

    /** With access control, a node hides the leader's address from an anonymous caller, and TLS identifies the cluster instead. */
    private boolean isOfThisCluster(ConsulReply reply) {
        String leader = reply.body().strip();
        return reply.isOk()
                && leader.matches("\"[^\"]*\"")
                && (leader.equals("\"\"")
                        || members.stream()
                                .anyMatch(member ->
                                        leader.equals('"' + member.raftAddress() + '"') || enforcesAccess(member)));
    }

    private static boolean enforcesAccess(Member member) {
        NodeStatus status = member.status();
        return status != null && status.accessMode() == AccessMode.CLOSED;
    }
}
