package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tests whether an address leads to the Consul API of this cluster. Sends no credentials, because another program may listen there. */
record ConsulApiProbe(ConsulUpstream upstream, UpstreamAddresses addresses, List<Member> members) {
    /** The response of a node that knows no leader, with or without access control. */
    private static final String NO_LEADER = "\"\"";

    /** Completes with true if one IP address of the host leads to a node of this cluster, even to one without a leader. */
    CompletableFuture<Boolean> responds(String address, Duration timeout) {
        return anyResponds(address, timeout, this::isOfThisCluster);
    }

    /** Completes with true if one IP address of the host leads to a node that knows a leader. A node that is cut off knows none. */
    CompletableFuture<Boolean> hasLeader(String address, Duration timeout) {
        return anyResponds(
                address,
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

    private CompletableFuture<Boolean> anyResponds(String address, Duration timeout, Predicate<ConsulReply> expected) {
        UpstreamRequest request =
                UpstreamRequest.of(HttpMethod.GET, "status/leader", "", ConsulCredential.ofCaller(""), timeout);
        return anyTrue(addresses.resolve(address).stream()
                .map(node -> upstream.callAt(node, request).thenApply(expected::test)));
    }

    /** With access control, an anonymous caller gets the node's address in place of the leader's, and TLS identifies the cluster instead. */
    private boolean isOfThisCluster(ConsulReply reply) {
        String leader = reply.body().strip();
        return reply.isOk()
                && leader.matches("\"[^\"]*\"")
                && (leader.equals(NO_LEADER)
                        || members.stream()
                                .anyMatch(member ->
                                        leader.equals('"' + member.getRaftAddress() + '"') || enforcesAccess(member)));
    }

    private static boolean enforcesAccess(Member member) {
        return member.getStatus().getAccessMode() == AccessMode.ACCESS_MODE_CLOSED;
    }
}
