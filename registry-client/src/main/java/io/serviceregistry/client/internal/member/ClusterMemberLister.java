package io.serviceregistry.client.internal.member;

import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the cluster's members and identifies the node at an address. */
public interface ClusterMemberLister {

    /** Returns the member list from any node in use. */
    CompletableFuture<ListMembersResponse> members();

    /** Returns a response header from the node at an address. Fails if the host cannot be resolved or the node does not respond in time. */
    CompletableFuture<ResponseHeader> identify(String address);

    /** Returns whether one of the configured addresses resolves to one of the advertised ones. */
    CompletableFuture<Boolean> isAnyAdvertised(List<String> configured, List<String> advertised);

    /** Releases the connections to nodes other than these. Calls in flight on them may finish. */
    void retainConnections(Collection<String> addresses);
}
