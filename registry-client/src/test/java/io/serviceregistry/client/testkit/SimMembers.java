package io.serviceregistry.client.testkit;

import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.client.internal.member.MemberSource;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A fake cluster with a member list and nodes at given addresses. Records all requests. */
public final class SimMembers implements MemberSource {

    private final Scheduler scheduler;
    private final Map<String, String> reachable = new HashMap<>();
    private final List<Long> lookedNanos = new ArrayList<>();
    private final List<String> greeted = new ArrayList<>();
    private Collection<String> kept = List.of();
    private ListMembersResponse answer = ListMembersResponse.getDefaultInstance();
    private boolean silent;

    public SimMembers(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Sets the member list and its log index. Each member is given as "id=address". */
    public void are(long logIndex, String... members) {
        ListMembersResponse.Builder builder =
                ListMembersResponse.newBuilder().setHeader(Wire.follower("n1", "n1", "", logIndex));
        for (String member : members) {
            String[] parts = member.split("=", 2);
            builder.addMembers(Member.newBuilder().setNodeId(parts[0]).setGrpcAddress(parts[1]));
        }
        answer = builder.build();
    }

    /** Makes the node with the given id respond at an address. */
    public void meets(String address, String nodeId) {
        reachable.put(address, nodeId);
    }

    /** Makes all later requests for the member list fail. */
    public void fallSilent() {
        silent = true;
    }

    /** Returns the times at which the member list was requested. */
    public List<Long> lookedNanos() {
        return lookedNanos;
    }

    /** Returns the addresses at which the client tried to identify a node. */
    public List<String> greeted() {
        return greeted;
    }

    /** Returns the addresses whose connections the client last chose to retain. */
    public Collection<String> kept() {
        return kept;
    }

    @Override
    public CompletableFuture<ListMembersResponse> members() {
        lookedNanos.add(scheduler.nowNanos());
        return silent
                ? CompletableFuture.failedFuture(new IllegalStateException("nobody answers"))
                : CompletableFuture.completedFuture(answer);
    }

    @Override
    public CompletableFuture<ResponseHeader> greet(String address) {
        greeted.add(address);
        String nodeId = reachable.get(address);
        return nodeId == null
                ? CompletableFuture.failedFuture(new IllegalStateException("nobody is there"))
                : CompletableFuture.completedFuture(Wire.follower(nodeId, "n1", "", 1));
    }

    @Override
    public void keepOnly(Collection<String> addresses) {
        kept = List.copyOf(addresses);
    }
}
