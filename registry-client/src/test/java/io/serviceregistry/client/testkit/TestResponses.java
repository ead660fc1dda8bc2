package io.serviceregistry.client.testkit;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.Map;

/** Builds response headers and gRPC errors as a node would send them. */
public final class TestResponses {

    private TestResponses() {}

    /** Returns the header of a follower that reports the given leader. */
    public static ResponseHeader follower(String nodeId, String leaderId, String leaderAddress, long logIndex) {
        return ResponseHeader.newBuilder()
                .setClusterId("cluster")
                .setNodeId(nodeId)
                .setRole(NodeRole.NODE_ROLE_FOLLOWER)
                .setLeaderId(leaderId)
                .setLeaderAddress(leaderAddress)
                .setLogIndex(logIndex)
                .setRevision(logIndex)
                .setRegistryTimeMillis(1_000_000 + logIndex)
                .build();
    }

    /** Returns the header of a leader. */
    public static ResponseHeader leader(String nodeId, String address, long logIndex) {
        return follower(nodeId, nodeId, address, logIndex).toBuilder()
                .setRole(NodeRole.NODE_ROLE_LEADER)
                .build();
    }

    /** Returns the error for a write that was not applied, or for a failed read. */
    public static StatusRuntimeException notApplied(Status.Code code, String reason) {
        return error(code, reason, Map.of("outcome", "not_applied"), 0);
    }

    /** Returns the error for a write whose outcome is unknown to the node. */
    public static StatusRuntimeException indeterminate(Status.Code code, String reason) {
        return error(code, reason, Map.of("outcome", "indeterminate"), 0);
    }

    /** Returns an error with metadata, and with a retry delay if {@code retryMillis} is positive. */
    public static StatusRuntimeException error(
            Status.Code code, String reason, Map<String, String> metadata, long retryMillis) {
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(code.value())
                .setMessage(reason + " as text")
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setDomain("registry")
                        .setReason(reason)
                        .putAllMetadata(metadata)
                        .build()));
        if (retryMillis > 0) {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(Duration.newBuilder()
                            .setSeconds(retryMillis / 1000)
                            .setNanos((int) (retryMillis % 1000) * 1_000_000))
                    .build()));
        }
        return StatusProto.toStatusRuntimeException(status.build());
    }
}
