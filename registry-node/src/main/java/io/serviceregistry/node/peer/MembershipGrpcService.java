package io.serviceregistry.node.peer;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.membership.InviteRejectedException;
import io.serviceregistry.node.membership.LocalMembership;
import io.serviceregistry.node.membership.MembershipClient.Capabilities;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.proto.peer.v1.ExchangeAddressesRequest;
import io.serviceregistry.proto.peer.v1.ExchangeAddressesResponse;
import io.serviceregistry.proto.peer.v1.IntroduceRequest;
import io.serviceregistry.proto.peer.v1.IntroduceResponse;
import io.serviceregistry.proto.peer.v1.InviteRequest;
import io.serviceregistry.proto.peer.v1.InviteResponse;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc;
import java.io.IOException;
import java.util.Collection;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The gRPC service for membership queries, invitations and address gossip from other nodes. Rejects calls from other clusters. */
public final class MembershipGrpcService extends MembershipServiceGrpc.MembershipServiceImplBase {

    private final OriginSource self;
    private final boolean waiting;
    private final LocalMembership membership;
    private final Supplier<? extends Collection<String>> voters;
    private final UnaryOperator<Collection<AddressBookEntry>> addresses;
    private final Capabilities supported;

    /**
     * @param waiting true if this node does not run Raft
     * @param voters supplies the voters if this node is the leader and no membership change is in progress, and an empty collection
     *     otherwise
     * @param addresses merges received address entries, and returns this node's entries
     */
    public MembershipGrpcService(
            OriginSource self,
            boolean waiting,
            LocalMembership membership,
            Supplier<? extends Collection<String>> voters,
            UnaryOperator<Collection<AddressBookEntry>> addresses,
            Capabilities supported) {
        this.self = self;
        this.waiting = waiting;
        this.membership = membership;
        this.voters = voters;
        this.addresses = addresses;
        this.supported = supported;
    }

    @Override
    public void introduce(IntroduceRequest request, StreamObserver<IntroduceResponse> observer) {
        if (PeerResponses.rejectIfOtherCluster(self.clusterId(), request.getOrigin(), observer)) {
            return;
        }
        var response = IntroduceResponse.newBuilder()
                .setStanding(MembershipInfoMapper.toSchema(membership.info()))
                .addAllVoters(voters.get())
                .setIdentity(self.identity().headerFor(request.getOrigin().getNodeId()))
                .setWaiting(waiting)
                .setSupportedFeatureLevel(supported.level())
                .setSupportedDataSizeBytes(supported.dataBytes());
        PeerResponses.send(observer, response.build());
    }

    @Override
    public void invite(InviteRequest request, StreamObserver<InviteResponse> observer) {
        if (PeerResponses.rejectIfOtherCluster(self.clusterId(), request.getOrigin(), observer)) {
            return;
        }
        long joinIndex;
        try {
            joinIndex = membership.accept(
                    request.getIncarnation(),
                    request.getFoundersMap(),
                    request.getReplacement(),
                    request.getJoinIndex());
        } catch (InviteRejectedException e) {
            observer.onError(
                    Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException());
            return;
        } catch (IOException e) {
            observer.onError(Status.INTERNAL
                    .withDescription("failed to persist the invitation: " + e.getMessage())
                    .asRuntimeException());
            return;
        }
        PeerResponses.send(
                observer, InviteResponse.newBuilder().setJoinIndex(joinIndex).build());
    }

    @Override
    public void exchangeAddresses(
            ExchangeAddressesRequest request, StreamObserver<ExchangeAddressesResponse> observer) {
        if (PeerResponses.rejectIfOtherCluster(self.clusterId(), request.getOrigin(), observer)) {
            return;
        }
        Collection<AddressBookEntry> known = addresses.apply(AddressEntryMapper.fromSchema(request.getEntriesList()));
        var response = ExchangeAddressesResponse.newBuilder()
                .setOrigin(self.to(request.getOrigin().getNodeId()))
                .addAllEntries(AddressEntryMapper.toSchema(known));
        PeerResponses.send(observer, response.build());
    }
}
