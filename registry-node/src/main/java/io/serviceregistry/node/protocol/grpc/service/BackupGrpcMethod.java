package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.BackupOperations;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.BackupResponse;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Serves {@code AdminService.Backup}.
 *
 * @param backupThreads runs one task per streamed backup, and rejects the task if no thread is free
 */
record BackupGrpcMethod(
        BackupOperations backups,
        Executor backupThreads,
        ClusterTopology cluster,
        ConsensusView consensus,
        ResponseHeaderMapper headers)
        implements ServerCalls.ServerStreamingMethod<BackupRequest, BackupResponse> {
    @Override
    public void invoke(BackupRequest request, StreamObserver<BackupResponse> observer) {
        BackupStream stream = BackupStream.create((ServerCallStreamObserver<BackupResponse>) observer);
        try {
            var unused = backups.state(CallerContext.forStreamStart(), RequestFields.read(request.getRead()))
                    .whenComplete((from, failure) -> {
                        if (failure == null) {
                            write(stream, from);
                        } else {
                            stream.fail(failure);
                        }
                    });
        } catch (RuntimeException e) {
            stream.fail(e);
        }
    }

    private void write(BackupStream stream, AuthorizedReadView from) {
        List<String> peerAddresses = cluster.members().stream()
                .map(member -> member.peer().toString())
                .toList();
        BackupMetadata origin = new BackupMetadata(
                cluster.id(), consensus.nodeId(), backups.version(), backups.wallMillis(), peerAddresses);
        try {
            backupThreads.execute(() -> stream.write(from.view(), origin, headers.of(from)));
        } catch (RejectedExecutionException | OutOfMemoryError e) { // OutOfMemoryError: no thread could be started
            stream.fail(
                    new ApiException(ErrorCode.OVERLOADED, "too many backups are running on this node; retry later"));
        }
    }
}
