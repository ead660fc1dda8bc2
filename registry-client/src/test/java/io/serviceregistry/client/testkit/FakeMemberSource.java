package io.serviceregistry.client.testkit;

import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.member.ClusterMemberLister;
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
public final class FakeMemberSource implements ClusterMemberLister {

    private final SerialScheduler scheduler;
    private final Map<String, String> reachable = new HashMap<>();
    private final Map<String, String> aliases = new HashMap<>();
    private final List<Long> pollTimesNanos = new ArrayList<>();
    private final List<String> contacted = new ArrayList<>();
    private Collection<String> retained = List.of();
    private ListMembersResponse response = ListMembersResponse.getDefaultInstance();
    private boolean failing;

    public FakeMemberSource(SerialScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Sets the member list and its log index, which is also its version. Each member is given as "id=address". */
    public void setMembers(long logIndex, String... members) {
        ListMembersResponse.Builder builder = ListMembersResponse.newBuilder()
                .setMembersVersion(logIndex)
                .setHeader(TestResponses.follower("n1", "n1", "", logIndex));
        for (String member : members) {
            String[] parts = member.split("=", 2);
            builder.addMembers(Member.newBuilder().setNodeId(parts[0]).setGrpcAddress(parts[1]));
        }
        response = builder.build();
    }

    /** Makes the node with the given id respond at an address. */
    public void setNodeAt(String address, String nodeId) {
        reachable.put(address, nodeId);
    }

    /** Makes an address resolve to another. */
    public void setAlias(String alias, String address) {
        aliases.put(alias, address);
    }

    /** Makes all later requests for the member list fail. */
    public void failPolls() {
        failing = true;
    }

    /** Returns the times at which the member list was requested. */
    public List<Long> pollTimesNanos() {
        return pollTimesNanos;
    }

    /** Returns the addresses at which the client tried to identify a node. */
    public List<String> contacted() {
        return contacted;
    }

    /** Returns the addresses whose connections the client last chose to retain. */
    public Collection<String> retained() {
        return retained;
    }

    @Override
    public CompletableFuture<ListMembersResponse> members() {
        pollTimesNanos.add(scheduler.nowNanos());
        return failing
                ? CompletableFuture.failedFuture(new IllegalStateException("no node responds"))
                : CompletableFuture.completedFuture(response);
    }

    @Override
    public CompletableFuture<ResponseHeader> identify(String address) {
        contacted.add(address);
        String nodeId = reachable.get(address);
        return nodeId == null
                ? CompletableFuture.failedFuture(new IllegalStateException("nobody is there"))
                : CompletableFuture.completedFuture(TestResponses.follower(nodeId, "n1", "", 1));
    }

    @Override
    public CompletableFuture<Boolean> isAnyAdvertised(List<String> configured, List<String> advertised) {
        return CompletableFuture.completedFuture(
                configured.stream().anyMatch(address -> advertised.contains(aliases.getOrDefault(address, address))));
    }

    @Override
    public void retainConnections(Collection<String> addresses) {
        retained = List.copyOf(addresses);
    }
}
