package io.serviceregistry.node.peer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.codec.CorruptLogException;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.proto.peer.v1.CurrentTermRequest;
import io.serviceregistry.proto.peer.v1.CurrentTermResponse;
import io.serviceregistry.proto.peer.v1.ExchangeError;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.ForwardRequest;
import io.serviceregistry.proto.peer.v1.ForwardResponse;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import io.serviceregistry.proto.peer.v1.PeerStatusRequest;
import io.serviceregistry.proto.peer.v1.PeerStatusResponse;
import io.serviceregistry.proto.peer.v1.ReadIndexRequest;
import io.serviceregistry.proto.peer.v1.ReadIndexResponse;
import io.serviceregistry.proto.peer.v1.StateDigestRequest;
import io.serviceregistry.proto.peer.v1.StateDigestResponse;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC service for other nodes: forwarded writes, read index, term, state digest and status. Rejects calls from other clusters. */
public final class PeerGrpcService extends PeerServiceGrpc.PeerServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(PeerGrpcService.class);

    /** Submits a follower's command to the leader's write path. Thread-safe and non-blocking; the future never fails. */
    public interface ForwardedWriteHandler {
        CompletableFuture<ForwardedOutcome> submitForwarded(ForwardedCommand command);
    }

    /** Serves the linearizable reads of followers on the leader. Thread-safe and non-blocking. */
    public interface ReadIndexProvider {
        /** Returns the read index for a follower, which must have read {@code term} after the last of its pending reads arrived. */
        CompletableFuture<ReadIndexResult> readIndex(String callerNodeId, long term);
    }

    private final ClusterTopology cluster;
    private final ConsensusView consensus;
    private final ForwardedWriteHandler writes;
    private final ReadIndexProvider readIndexes;
    private final LongFunction<OptionalLong> digests;
    private final Supplier<StatusResponse> ownStatus;
    private final Consumer<String> onPeerStopping;
    private final Predicate<String> onPeerOverloaded;

    public PeerGrpcService(
            ClusterTopology cluster,
            ConsensusView consensus,
            ForwardedWriteHandler writes,
            ReadIndexProvider readIndexes,
            LongFunction<OptionalLong> digests,
            Supplier<StatusResponse> ownStatus,
            Consumer<String> onPeerStopping,
            Predicate<String> onPeerOverloaded) {
        this.cluster = cluster;
        this.consensus = consensus;
        this.writes = writes;
        this.readIndexes = readIndexes;
        this.digests = digests;
        this.ownStatus = ownStatus;
        this.onPeerStopping = onPeerStopping;
        this.onPeerOverloaded = onPeerOverloaded;
    }

    @Override
    public StreamObserver<ExchangeRequest> exchange(StreamObserver<ExchangeResponse> observer) {
        return MultiplexedServerStream.open(
                (ServerCallStreamObserver<ExchangeResponse>) observer, cluster, this::execute);
    }

    /** This and the next two methods serve nodes of release 1.3.0, which leave the stream after this node has waited to join. */
    @Override
    public void forward(ForwardRequest request, StreamObserver<ForwardResponse> observer) {
        if (!rejectIfOtherCluster(request.getOrigin(), observer)) {
            respond(observer, submit(request.getOrigin(), request));
        }
    }

    @Override
    public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> observer) {
        if (!rejectIfOtherCluster(request.getOrigin(), observer)) {
            respond(observer, commitIndex(request.getOrigin(), request));
        }
    }

    @Override
    public void currentTerm(CurrentTermRequest request, StreamObserver<CurrentTermResponse> observer) {
        if (!rejectIfOtherCluster(request.getOrigin(), observer)) {
            respond(observer, term());
        }
    }

    @Override
    public void stateDigest(StateDigestRequest request, StreamObserver<StateDigestResponse> observer) {
        if (!rejectIfOtherCluster(request.getOrigin(), observer)) {
            StateDigestResponse.Builder response = StateDigestResponse.newBuilder();
            digests.apply(request.getLogIndex()).ifPresent(response::setDigest);
            PeerResponses.send(observer, response.build());
        }
    }

    @Override
    public void peerStatus(PeerStatusRequest request, StreamObserver<PeerStatusResponse> observer) {
        if (!rejectIfOtherCluster(request.getOrigin(), observer)) {
            if (request.getStopping()) {
                onPeerStopping.accept(request.getOrigin().getNodeId());
            }
            boolean majorityKeepsUp = request.getOverloaded()
                    && onPeerOverloaded.test(request.getOrigin().getNodeId());
            PeerResponses.send(
                    observer,
                    PeerStatusResponse.newBuilder()
                            .setStatus(ownStatus.get())
                            .setMajorityKeepsUp(majorityKeepsUp)
                            .build());
        }
    }

    /** Executes one request of a stream; the future never fails. Only the outer origin has been checked against the certificate. */
    private CompletableFuture<ExchangeResponse> execute(ExchangeRequest request) {
        ExchangeResponse.Builder response = ExchangeResponse.newBuilder().setId(request.getId());
        CompletableFuture<ExchangeResponse.Builder> result = switch (request.getRequestCase()) {
            case FORWARD -> submit(request.getOrigin(), request.getForward()).thenApply(response::setForward);
            case READ_INDEX ->
                commitIndex(request.getOrigin(), request.getReadIndex()).thenApply(response::setReadIndex);
            case CURRENT_TERM -> term().thenApply(response::setCurrentTerm);
            case REQUEST_NOT_SET ->
                CompletableFuture.failedFuture(Status.UNIMPLEMENTED
                        .withDescription("unknown kind of request")
                        .asRuntimeException());
        };
        return result.handle((done, failure) -> {
            if (failure != null) {
                Status status = status(failure);
                response.setError(ExchangeError.newBuilder()
                        .setCode(status.getCode().value())
                        .setDescription(Objects.requireNonNullElse(status.getDescription(), "")));
            }
            return response.build();
        });
    }

    private CompletableFuture<ForwardResponse> submit(Origin origin, ForwardRequest request) {
        List<ForwardedCommand> commands = new ArrayList<>(request.getCommandsCount());
        try {
            // Decode all commands before submitting any, so that a batch with an unknown command is rejected as a
            // whole.
            request.getCommandsList().forEach(command -> commands.add(PeerMessageMapper.fromSchema(command)));
        } catch (CorruptLogException e) {
            LOG.error("Rejected writes forwarded by {}: this version cannot decode them", origin.getNodeId(), e);
            return CompletableFuture.failedFuture(
                    Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
        }
        List<CompletableFuture<ForwardedOutcome>> outcomes = new ArrayList<>(commands.size());
        commands.forEach(command -> outcomes.add(writes.submitForwarded(command)));
        return CompletableFuture.allOf(outcomes.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> {
                    ForwardResponse.Builder response = ForwardResponse.newBuilder();
                    outcomes.forEach(outcome -> response.addOutcomes(PeerMessageMapper.toSchema(outcome.join())));
                    return response.build();
                });
    }

    private CompletableFuture<ReadIndexResponse> commitIndex(Origin origin, ReadIndexRequest request) {
        return readIndexes.readIndex(origin.getNodeId(), request.getTerm()).thenApply(PeerMessageMapper::toSchema);
    }

    private CompletableFuture<CurrentTermResponse> term() {
        return CompletableFuture.completedFuture(CurrentTermResponse.newBuilder()
                .setTerm(consensus.confirmedTerm())
                .build());
    }

    private boolean rejectIfOtherCluster(Origin origin, StreamObserver<?> observer) {
        return PeerResponses.rejectIfOtherCluster(cluster.id(), origin, observer);
    }

    private static <R> void respond(StreamObserver<R> observer, CompletableFuture<R> respond) {
        var unused = respond.whenComplete((response, failure) -> {
            if (failure != null) {
                observer.onError(status(failure).asRuntimeException());

            } else {
                PeerResponses.send(observer, response);
            }
        });
    }

    private static Status status(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof StatusRuntimeException rejected) {
            return rejected.getStatus();
        }
        LOG.error("Unexpected error in a request from another node", failure);
        return Status.INTERNAL;
    }
}
