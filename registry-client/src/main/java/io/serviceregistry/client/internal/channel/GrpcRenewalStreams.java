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
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RenewalStreams;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Maintains one {@code KeepAlive} stream for each node in use. The current stream of a node is tracked on the scheduler's thread only,
 * where responses from abandoned streams are dropped.
 *
 * <p>A node that sends GOAWAY on an old connection closes its streams some time later. Until a successor stream has renewed successfully,
 * renewals are sent on both streams: a handshake can take seconds in a CPU-starved process, a node at its connection limit rejects calls on
 * new connections, and leases must not wait for either. Duplicate renewals are harmless.
 */
public final class GrpcRenewalStreams implements RenewalStreams {

    private static final ClientLog log = ClientLog.of(GrpcRenewalStreams.class);

    /** A stream keeps the token with which it was opened, and an idle one would not learn that the token has expired. */
    private static final long MAX_IDLE_STREAM_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final Set<ErrorReason> NODE_UNAVAILABLE = Set.of(
            ErrorReason.ERROR_REASON_NO_LEADER,
            ErrorReason.ERROR_REASON_NOT_READY,
            ErrorReason.ERROR_REASON_STATE_DIVERGED);

    private final NodeChannelPool channels;
    private final ConnectionGate gate;
    private final SerialScheduler scheduler;
    private final LongSupplier bookmarkGroup;
    private final BiConsumer<String, KeepAliveResponse> onResponse;
    private final Map<String, NodeStream> streams = new HashMap<>();
    private final Set<ManagedChannel> monitored = new HashSet<>();
    private @Nullable LeaseRenewer renewer;
    private Runnable onUnavailable = () -> {};
    private @Nullable String lastError; // since the last renewal

    /** Creates streams over {@code channels}. {@code onResponse} receives every response that has a header, with its address. */
    public GrpcRenewalStreams(
            NodeChannelPool channels,
            ConnectionGate gate,
            SerialScheduler scheduler,
            LongSupplier bookmarkGroup,
            BiConsumer<String, KeepAliveResponse> onResponse) {
        this.channels = channels;
        this.gate = gate;
        this.scheduler = scheduler;
        this.bookmarkGroup = bookmarkGroup;
        this.onResponse = onResponse;
    }

    /** Sets the receivers of renewal results and of {@link #onNodeUnavailable}. Must be called once, before anything is sent. */
    public void deliverTo(LeaseRenewer renewer, Runnable onUnavailable) {
        this.renewer = renewer;
        this.onUnavailable = onUnavailable;
    }

    @Override
    public void onNodeUnavailable() {
        onUnavailable.run();
    }

    /** Does not wait while a stream works, which it may after a GOAWAY even if new connections fail. */
    @Override
    public boolean awaitConnection(String node, ConnectionGate.Waiter waiter) {
        return !streams.containsKey(node)
                && streams.values().stream().noneMatch(stream -> stream.hasResponse)
                && gate.await(RenewalStreams.addressOf(node), waiter);
    }

    @Override
    public boolean areNodesSlow() {
        return gate.areNodesSlow();
    }

    @Override
    public void send(String node, long correlationId, List<Long> leaseIds) {
        NodeStream stream = streams.computeIfAbsent(node, this::open);
        if (stream != null) { // null if the client is closed
            stream.send(KeepAliveRequest.newBuilder()
                    .setCorrelationId(correlationId)
                    .addAllLeaseIds(leaseIds)
                    .setBookmarkGroupId(bookmarkGroup.getAsLong())
                    .build());
        }
    }

    @Override
    public void openIdle(String node) {
        NodeStream stream = streams.get(node);
        if (stream != null && stream.isOldAndIdle()) {
            streams.remove(node);
            stream.dropSuccessor();
            Objects.requireNonNull(stream.requests)
                    .onCompleted(); // the node would count a cancellation as a failed call
        }
        streams.computeIfAbsent(node, this::open);
    }

    @Override
    public void reset(String node) {
        NodeStream stream = streams.remove(node);
        if (stream != null) {
            stream.cancel();
        }
    }

    @Override
    public String describeFailure() {
        return lastError == null ? RenewalStreams.super.describeFailure() : lastError;
    }

    private @Nullable NodeStream open(String node) {
        ManagedChannel channel = channels.channelTo(RenewalStreams.addressOf(node));
        if (channel == null) {
            return null;
        }
        NodeStream stream = new NodeStream(node, channel);
        ClientCalls.asyncBidiStreamingCall(
                channel.newCall(RegistrationServiceGrpc.getKeepAliveMethod(), CallOptions.DEFAULT), stream);
        return stream;
    }

    /**
     * Detects a GOAWAY, which gRPC exposes only as the channel leaving READY while its streams continue. Registers one listener per
     * channel, because gRPC retains listeners until the state changes.
     */
    private void watchForGoAway(ManagedChannel channel) {
        if (monitored.add(channel)) {
            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> scheduler.execute(() -> retire(channel)));
        }
    }

    private void retire(ManagedChannel channel) {
        monitored.remove(channel);
        for (NodeStream stream : streams.values()) {
            if (stream.channel.equals(channel) && stream.hasResponse) {
                stream.retired = true;
                channel.getState(true); // starts a new connection
            }
        }
    }

    private static boolean isRenewal(KeepAliveResponse response) {
        return response.getError() == ErrorReason.ERROR_REASON_UNSPECIFIED && response.hasHeader();
    }

    private final class NodeStream implements ClientResponseObserver<KeepAliveRequest, KeepAliveResponse> {
        private final String node;
        private final String address;
        private final ManagedChannel channel;
        private final long openedNanos = scheduler.nowNanos();
        private @Nullable ClientCallStreamObserver<KeepAliveRequest> requests;
        private final Set<Long> pendingIds = new LinkedHashSet<>();
        private @Nullable NodeStream successor; // has not renewed successfully yet
        private boolean hasResponse;
        private boolean retired; // its connection accepts no new streams
        private boolean replaced; // sends no more requests, but late responses still count

        NodeStream(String node, ManagedChannel channel) {
            this.node = node;
            this.address = RenewalStreams.addressOf(node);
            this.channel = channel;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<KeepAliveRequest> requestStream) {
            requests = requestStream;
        }

        void send(KeepAliveRequest request) {
            pendingIds.add(request.getCorrelationId());
            Objects.requireNonNull(requests).onNext(request);
            if (retired && successor == null) {
                successor = open(node);
            }
            if (successor != null) {
                successor.send(request);
            }
        }

        /** Returns false while the channel connects, because replaced streams would pile up behind its handshake. */
        boolean isOldAndIdle() {
            return pendingIds.isEmpty()
                    && scheduler.nowNanos() - openedNanos >= MAX_IDLE_STREAM_AGE_NANOS
                    && channel.getState(true) == ConnectivityState.READY;
        }

        void cancel() {
            Objects.requireNonNull(requests).cancel("cancelled by the client", null);
            dropSuccessor();
        }

        private void dropSuccessor() {
            if (successor != null) {
                successor.cancel();
                successor = null;
            }
        }

        /** Returns the node's current stream if this stream is its pending successor, or null otherwise. */
        private @Nullable NodeStream predecessor() {
            NodeStream current = streams.get(node);
            return current != null && current.successor == this ? current : null;
        }

        @Override
        public void onNext(KeepAliveResponse response) {
            scheduler.execute(() -> {
                pendingIds.remove(response.getCorrelationId());
                NodeStream former = predecessor();
                if (former != null && isRenewal(response)) {
                    streams.put(node, this);
                    former.replaced = true;
                    Objects.requireNonNull(former.requests).onCompleted();
                }
                if (streams.get(node) == this && !hasResponse) {
                    hasResponse = true;
                    watchForGoAway(channel);
                }
                if ((replaced || streams.get(node) == this) && renewer != null) {
                    deliver(renewer, response);
                }
            });
        }

        @Override
        public void onError(Throwable error) {
            scheduler.execute(() -> {
                NodeStream former = predecessor();
                if (former != null) {
                    former.successor = null; // the next renewal opens another successor
                } else if (replaced && renewer != null) {
                    for (long correlationId : pendingIds) {
                        renewer.onRejected(node, correlationId); // or its timeout would reset the successor
                    }
                } else if (streams.remove(node, this) && renewer != null) {
                    dropSuccessor();
                    log.debug("The renewal stream to {} broke: {}", node, error.toString());
                    AttemptFailure failure =
                            new AttemptFailure(Status.fromThrowable(error), Status.trailersFromThrowable(error), true);
                    RegistryException cause =
                            GrpcExceptionMapper.toException(failure, CallRetrySafety.READ, "KeepAlive at " + address);
                    lastError = cause.getMessage();
                    if (cause instanceof AccessRefusedException denial) {
                        renewer.onAccessDenied(node, denial);
                    } else {
                        renewer.onStreamBroken(node);
                    }
                }
            });
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the node closed the stream"));
        }

        private void deliver(LeaseRenewer to, KeepAliveResponse response) {
            long id = response.getCorrelationId();
            if (response.hasHeader()) {
                onResponse.accept(address, response);
            }
            if (isRenewal(response)) {
                lastError = null;
                ClusterIdentity cluster = ClusterIdentity.of(response.getHeader());
                to.onResponse(node, id, cluster, ClientResponseMapper.outcomes(response.getExceptionsList()));
            } else if (response.getError() == ErrorReason.ERROR_REASON_UNAUTHENTICATED) {
                to.onAccessDenied(node, id, GrpcExceptionMapper.renewalDenied(address, UNAUTHENTICATED));
            } else if (response.getError() == ErrorReason.ERROR_REASON_PERMISSION_DENIED) {
                to.onAccessDenied(node, id, GrpcExceptionMapper.renewalDenied(address, PERMISSION_DENIED));
            } else {
                log.debug("{} did not renew: {}", node, response.getError());
                lastError = address + " responded with " + response.getError();
                if (NODE_UNAVAILABLE.contains(response.getError())) {
                    to.onUnavailable(node, id);
                } else {
                    to.onRejected(node, id);
                }
            }
        }
    }
}
