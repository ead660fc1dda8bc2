package io.serviceregistry.client;

import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.call.RegistryCalls;
import io.serviceregistry.client.internal.model.AccessMapper;
import io.serviceregistry.client.internal.model.AnswerMapper;
import io.serviceregistry.client.internal.model.RequestMapper;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AddMemberResponse;
import io.serviceregistry.proto.v1.ClearOverrideResponse;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.RemoveMemberResponse;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.RevokeGrantResponse;
import io.serviceregistry.proto.v1.SetAccessModeResponse;
import io.serviceregistry.proto.v1.SetGrantResponse;
import io.serviceregistry.proto.v1.SetOverrideResponse;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.proto.v1.TransferLeadershipResponse;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of {@link RegistryClient} with futures; what is said of a method there holds here.
 *
 * <p>No method blocks. Futures fail with a {@link RegistryException}. They complete on threads that are the client's
 * but that renewals do not need: what hangs on them may block without harm to any registration. Cancelling a future
 * ends the waiting, not the call. Thread-safe.
 */
public final class AsyncRegistryClient {

    private final ClientRuntime runtime;

    AsyncRegistryClient(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /** Registers an instance once, taking it over from a former holder. */
    public CompletableFuture<GrantedLease> register(InstanceSpec spec) {
        return register(spec, RegisterCondition.none());
    }

    /** Registers an instance once, under a condition. */
    public CompletableFuture<GrantedLease> register(InstanceSpec spec, RegisterCondition condition) {
        return calls().register(RequestMapper.register(spec, condition)).thenApply(AnswerMapper::grantedLease);
    }

    /** Renews leases, at most 10,000. */
    public CompletableFuture<Renewals> renew(Collection<Long> leaseIds) {
        RenewRequest request =
                RenewRequest.newBuilder().addAllLeaseIds(leaseIds).build();
        return calls().renew(request).thenApply(AnswerMapper::renewals);
    }

    /** Changes what an instance says of itself. */
    public CompletableFuture<UpdateAnswer> update(InstanceUpdate update) {
        return calls().update(RequestMapper.update(update)).thenApply(AnswerMapper::update);
    }

    /** Changes the result of one check; lease id 0 means whoever holds the instance. */
    public CompletableFuture<UpdateAnswer> reportCheck(
            InstanceKey key, long leaseId, String name, CheckStatus status, String output) {
        return calls().reportCheck(RequestMapper.reportCheck(key, leaseId, name, status, output))
                .thenApply(answer ->
                        new UpdateAnswer(AnswerMapper.header(answer.getHeader()), answer.getModifiedRevision()));
    }

    /** Removes an instance; lease id 0 means whoever holds it. */
    public CompletableFuture<AnswerHeader> deregister(InstanceKey key, long leaseId) {
        return calls().deregister(RequestMapper.deregister(key, leaseId))
                .thenApply(DeregisterResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** The instances of a service. */
    public CompletableFuture<ServiceInstances> discover(ServiceQuery query) {
        return calls().discover(RequestMapper.discover(query)).thenApply(AnswerMapper::instances);
    }

    /** One instance, in whatever status. */
    public CompletableFuture<InstanceAnswer> getInstance(InstanceKey key, ReadOptions read) {
        return calls().getInstance(RequestMapper.getInstance(key, read)).thenApply(AnswerMapper::instance);
    }

    /** A page of the services of a namespace. */
    public CompletableFuture<ServicePage> listServices(ServicesQuery query) {
        return calls().listServices(RequestMapper.listServices(query)).thenApply(AnswerMapper::services);
    }

    /** A page of the namespaces. */
    public CompletableFuture<NamespacePage> listNamespaces(NamespacesQuery query) {
        return calls().listNamespaces(RequestMapper.listNamespaces(query)).thenApply(AnswerMapper::namespaces);
    }

    /** The state of any one node. */
    public CompletableFuture<NodeStatus> status() {
        return calls().status(null).thenApply(AnswerMapper::status);
    }

    /** The state of the node at an address, "host:port". */
    public CompletableFuture<NodeStatus> status(String address) {
        return calls().status(address).thenApply(AnswerMapper::status);
    }

    /** The members of the cluster. */
    public CompletableFuture<Members> listMembers() {
        return calls().listMembers().thenApply(AnswerMapper::members);
    }

    /** Sets or replaces an override. */
    public CompletableFuture<AnswerHeader> setOverride(OverrideRequest override) {
        return calls().setOverride(RequestMapper.setOverride(override))
                .thenApply(SetOverrideResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** Sets or replaces an override, and says how many instances are registered where it is on. */
    public CompletableFuture<OverrideAnswer> overrideStatus(OverrideRequest override) {
        return calls().setOverride(RequestMapper.setOverride(override)).thenApply(AnswerMapper::override);
    }

    /** Lifts the override of an instance. */
    public CompletableFuture<AnswerHeader> clearOverride(InstanceKey key) {
        return clearOverride(OverrideScope.instance(key));
    }

    /** Lifts an override. */
    public CompletableFuture<AnswerHeader> clearOverride(OverrideScope scope) {
        return calls().clearOverride(RequestMapper.clearOverride(scope))
                .thenApply(ClearOverrideResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** A page of the overrides that there are. */
    public CompletableFuture<OverridePage> listOverrides(OverridesQuery query) {
        return calls().listOverrides(RequestMapper.listOverrides(query)).thenApply(AnswerMapper::overrides);
    }

    /** Ends the storm governor's hold of a service. */
    public CompletableFuture<AnswerHeader> releaseHold(String namespace, String service) {
        return calls().releaseHold(
                        ReleaseHoldRequest.newBuilder().setNamespace(namespace).setService(service))
                .thenApply(ReleaseHoldResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /**
     * Adds a member: answered when it has caught up and votes. When the time is over before, it may still come to that; to ask again does
     * no harm.
     */
    public CompletableFuture<AnswerHeader> addMember(NewMember member) {
        return calls().addMember(AddMemberRequest.newBuilder()
                        .setNodeId(member.nodeId())
                        .setGrpcAddress(member.grpcAddress())
                        .setPeerAddress(member.peerAddress())
                        .setRaftAddress(member.raftAddress())
                        .setHttpAddress(member.httpAddress())
                        .build())
                .thenApply(AddMemberResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** Removes a member for good. A leader hands over first and answers that it does not lead: ask again. */
    public CompletableFuture<AnswerHeader> removeMember(String nodeId) {
        return calls().removeMember(
                        RemoveMemberRequest.newBuilder().setNodeId(nodeId).build())
                .thenApply(RemoveMemberResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** Replaces the lost disk of a member; see {@link RegistryClient#replaceMember}. */
    public CompletableFuture<AnswerHeader> replaceMember(String nodeId) {
        return calls().replaceMember(
                        ReplaceMemberRequest.newBuilder().setNodeId(nodeId).build())
                .thenApply(ReplaceMemberResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** Hands leadership to a node, by its id; to any other node when it is empty. */
    public CompletableFuture<AnswerHeader> transferLeadership(String nodeId) {
        TransferLeadershipRequest request =
                TransferLeadershipRequest.newBuilder().setNodeId(nodeId).build();
        return calls().transferLeadership(request)
                .thenApply(TransferLeadershipResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** Who this client is to the registry, and what it may do. */
    public CompletableFuture<Identity> whoAmI() {
        return calls().whoAmI().thenApply(AccessMapper::identity);
    }

    /** Sets or replaces a grant. */
    public CompletableFuture<AnswerHeader> setGrant(GrantRequest grant) {
        return calls().setGrant(AccessMapper.setGrant(grant))
                .thenApply(SetGrantResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** Takes a grant away; a token is void with it. */
    public CompletableFuture<AnswerHeader> revokeGrant(String who) {
        return calls().revokeGrant(RevokeGrantRequest.newBuilder().setWho(who))
                .thenApply(RevokeGrantResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** A page of the grants; the first for an empty page token. */
    public CompletableFuture<GrantPage> listGrants(String pageToken, ReadOptions read) {
        return calls().listGrants(AccessMapper.listGrants(pageToken, read)).thenApply(AccessMapper::grants);
    }

    /** Closes the registry, or opens it. */
    public CompletableFuture<AnswerHeader> setAccessMode(AccessMode mode) {
        return calls().setAccessMode(AccessMapper.setAccessMode(mode))
                .thenApply(SetAccessModeResponse::getHeader)
                .thenApply(AnswerMapper::header);
    }

    /** Who lacks a right at the node of an address, "host:port": each node knows its own callers. */
    public CompletableFuture<MissingRights> listMissingRights(String address) {
        return calls().listMissingRights(address).thenApply(AccessMapper::missingRights);
    }

    /** Who changed the instances of a service, and why. */
    public CompletableFuture<HistoryPage> listHistory(HistoryQuery query) {
        return calls().listHistory(AccessMapper.listHistory(query)).thenApply(AccessMapper::history);
    }

    private RegistryCalls calls() {
        runtime.requireOpen();
        return runtime.calls();
    }
}
