package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.node.api.FixedConsensusView;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StatusOperationsTest {
    @Test
    void theStatusOfAnotherMemberGetsTheClusterIdentityAndLosesTheFieldsOfALaterRelease() {
        var unknown = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8("other/secret"))
                .build();
        StatusResponse reported = StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder()
                        .setNodeId("n2")
                        .setLeaderId("n1")
                        .setRevision(5))
                .setTerm(7)
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(9_999, unknown).build())
                .build();
        ConsensusView consensus = FixedConsensusView.leader("n1");
        var operations = new StatusOperations(
                GrpcApiFixture.CLUSTER,
                consensus,
                StatusResponse::getDefaultInstance,
                (nodeId, timeout) -> CompletableFuture.completedFuture(reported),
                null,
                AuthFixtures.open(new ManualReadiness()),
                new ResponseHeaderMapper(GrpcApiFixture.CLUSTER, consensus, () -> 42),
                Runnable::run);

        ListMembersResponse members = operations
                .listMembers(AuthFixtures.anonymous(Duration.ofSeconds(5)), ListMembersRequest.getDefaultInstance())
                .join()
                .get();

        assertThat(members.getMembers(1).getStatus())
                .isEqualTo(StatusResponse.newBuilder()
                        .setHeader(reported.getHeader().toBuilder()
                                .setClusterId("local")
                                .setFoundingId(42)
                                .setLeaderAddress("10.0.0.1:1"))
                        .setTerm(7)
                        .build());
    }
}
