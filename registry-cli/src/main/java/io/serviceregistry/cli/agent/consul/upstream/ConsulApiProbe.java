package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.client.AccessMode;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests whether an address leads to the Consul API of this cluster. Sends no credentials, because another program may listen there. */
record ConsulApiProbe(ConsulUpstream upstream, UpstreamAddresses addresses, List<Member> members) {

    /** Completes with true as soon as one IP address of the host responds, and with false once all have failed. */
    CompletableFuture<Boolean> responds(String address, Duration timeout) {
        UpstreamRequest request =
                UpstreamRequest.of(HttpMethod.GET, "status/leader", "", ConsulCredential.ofCaller(""), timeout);
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<?>[] attempts = addresses.resolve(address).stream()
                .map(node -> upstream.callAt(node, request)
                        .thenApply(reply -> isOfThisCluster(reply) && result.complete(true)))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(attempts).whenComplete((all, failure) -> result.complete(false));
        return result;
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
