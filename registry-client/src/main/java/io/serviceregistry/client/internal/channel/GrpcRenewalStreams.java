package io.serviceregistry.client.internal.channel;

import static io.serviceregistry.client.ErrorReason.PERMISSION_DENIED;
import static io.serviceregistry.client.ErrorReason.UNAUTHENTICATED;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallKind;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.client.internal.call.StatusMapper;
import io.serviceregistry.client.internal.lease.LeaseKeeper;
import io.serviceregistry.client.internal.lease.RenewalStreams;
import io.serviceregistry.client.internal.model.AnswerMapper;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One {@code KeepAlive} stream for each node in use. Which stream is a node's current one is known on the scheduler's
 * thread only; what comes from one that was given up is dropped there.
 *
 * <p>A node that retires a connection, for its age, cuts its streams some time later. Renewals go on over such a connection, and
 * over a successor too, until the successor has renewed: a handshake takes a starved process seconds, a full node refuses the calls of a
 * new connection, and no lease is to wait for either. A renewal that arrives twice does no harm.
 */
public final class GrpcRenewalStreams implements RenewalStreams {

    private static final Logger log = LoggerFactory.getLogger(GrpcRenewalStreams.class);

    private final NodeChannels channels;
    private final Scheduler scheduler;
    private final BiConsumer<String, ResponseHeader> headers;
    private final Map<String, NodeStream> streams = new HashMap<>();
    private final Set<ManagedChannel> followed = new HashSet<>();
    private @Nullable LeaseKeeper keeper;

    /** Streams over {@code channels}; {@code headers} hears the header of every answer and its node's address. */
    public GrpcRenewalStreams(NodeChannels channels, Scheduler scheduler, BiConsumer<String, ResponseHeader> headers) {
        this.channels = channels;
        this.scheduler = scheduler;
        this.headers = headers;
    }

    /** Whom to tell; called once, before anything is sent. */
    public void deliverTo(LeaseKeeper keeper) {
        this.keeper = keeper;
    }

    @Override
    public void send(String node, long correlationId, List<Long> leaseIds) {
        NodeStream stream = streams.computeIfAbsent(node, this::open);
        if (stream != null) { // else closed: nobody waits for an answer any more
            stream.send(KeepAliveRequest.newBuilder()
                    .setCorrelationId(correlationId)
                    .addAllLeaseIds(leaseIds)
                    .build());
        }
    }

    @Override
    public void reset(String node) {
        NodeStream stream = streams.remove(node);
        if (stream != null) {
            stream.cancel();
        }
    }

    private @Nullable NodeStream open(String node) {
        ManagedChannel channel = channels.channelTo(node);
        if (channel == null) {
            return null;
        }
        NodeStream stream = new NodeStream(node, channel);
        ClientCalls.asyncBidiStreamingCall(
                channel.newCall(RegistrationServiceGrpc.getKeepAliveMethod(), CallOptions.DEFAULT), stream);
        return stream;
    }

    /** gRPC shows a GOAWAY by this alone: the channel leaves READY while its streams go on. It forgets no listener before that. */
    private void follow(String node, ManagedChannel channel) {
        if (followed.add(channel)) {
            channel.notifyWhenStateChanged(
                    ConnectivityState.READY, () -> scheduler.execute(() -> retire(node, channel)));
        }
    }

    private void retire(String node, ManagedChannel channel) {
        followed.remove(channel);
        NodeStream stream = streams.get(node);
        if (stream != null && stream.answered) {
            stream.retired = true;
            channel.getState(true); // connects
        }
    }

    private static boolean isRenewal(KeepAliveResponse answer) {
        return answer.getError() == ErrorReason.ERROR_REASON_UNSPECIFIED && answer.hasHeader();
    }

    private final class NodeStream implements ClientResponseObserver<KeepAliveRequest, KeepAliveResponse> {
        private final String node;
        private final ManagedChannel channel;
        private @Nullable ClientCallStreamObserver<KeepAliveRequest> requests;
        private final Set<Long> unanswered = new LinkedHashSet<>();
        private @Nullable NodeStream successor; // on trial
        private boolean answered;
        private boolean retired; // its connection takes no new streams
        private boolean succeeded; // asks no more; what the node still answers counts

        NodeStream(String node, ManagedChannel channel) {
            this.node = node;
            this.channel = channel;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<KeepAliveRequest> requestStream) {
            requests = requestStream;
        }

        void send(KeepAliveRequest request) {
            unanswered.add(request.getCorrelationId());
            Objects.requireNonNull(requests).onNext(request);
            if (retired && successor == null) {
                successor = open(node);
            }
            if (successor != null) {
                successor.send(request);
            }
        }

        void cancel() {
            Objects.requireNonNull(requests).cancel("given up", null);
            dropSuccessor();
        }

        private void dropSuccessor() {
            if (successor != null) {
                successor.cancel();
                successor = null;
            }
        }

        /** The current stream, while this one is on trial as its successor. */
        private @Nullable NodeStream predecessor() {
            NodeStream current = streams.get(node);
            return current != null && current.successor == this ? current : null;
        }

        @Override
        public void onNext(KeepAliveResponse answer) {
            scheduler.execute(() -> {
                unanswered.remove(answer.getCorrelationId());
                NodeStream former = predecessor();
                if (former != null && isRenewal(answer)) {
                    streams.put(node, this);
                    former.succeeded = true;
                    Objects.requireNonNull(former.requests).onCompleted();
                }
                if (streams.get(node) == this && !answered) {
                    answered = true;
                    follow(node, channel);
                }
                if ((succeeded || streams.get(node) == this) && keeper != null) {
                    deliver(keeper, answer);
                }
            });
        }

        @Override
        public void onError(Throwable error) {
            scheduler.execute(() -> {
                NodeStream former = predecessor();
                if (former != null) {
                    former.successor = null; // the next renewal tries another
                } else if (succeeded && keeper != null) {
                    for (long correlationId : unanswered) {
                        keeper.refused(node, correlationId); // else its silence would be held against the successor
                    }
                } else if (streams.remove(node, this) && keeper != null) {
                    dropSuccessor();
                    log.debug("The renewal stream to {} broke: {}", node, error.toString());
                    AttemptFailure failure =
                            new AttemptFailure(Status.fromThrowable(error), Status.trailersFromThrowable(error), true);
                    if (StatusMapper.toException(failure, CallKind.READ, "KeepAlive at " + node)
                            instanceof AccessRefusedException refusal) {
                        keeper.denied(node, refusal);
                    } else {
                        keeper.broken(node);
                    }
                }
            });
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("ended by the node"));
        }

        private void deliver(LeaseKeeper to, KeepAliveResponse answer) {
            if (answer.hasHeader()) {
                headers.accept(node, answer.getHeader());
            }
            if (isRenewal(answer)) {
                to.answered(
                        node,
                        answer.getCorrelationId(),
                        ClusterIdentity.of(answer.getHeader()),
                        AnswerMapper.outcomes(answer.getExceptionsList()));
            } else if (answer.getError() == ErrorReason.ERROR_REASON_UNAUTHENTICATED) {
                to.denied(node, answer.getCorrelationId(), StatusMapper.renewalRefused(node, UNAUTHENTICATED));
            } else if (answer.getError() == ErrorReason.ERROR_REASON_PERMISSION_DENIED) {
                to.denied(node, answer.getCorrelationId(), StatusMapper.renewalRefused(node, PERMISSION_DENIED));
            } else {
                log.debug("{} did not renew: {}", node, answer.getError());
                to.refused(node, answer.getCorrelationId());
            }
        }
    }
}
