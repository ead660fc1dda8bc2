package io.serviceregistry.node.testkit;

import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** A fake peer transport that records requests, and lets the test decide when and how each one completes. */
public final class ManualPeers implements PeerTransport {
    /** A recorded request to a peer, and the future through which the test responds. */
    public record PeerRequest<Q, A>(String nodeId, Q payload, CompletableFuture<A> response) {}

    private final List<PeerRequest<List<ForwardedCommand>, List<ForwardedOutcome>>> forwards = new ArrayList<>();
    private final List<PeerRequest<Long, ReadIndexResult>> readIndexes = new ArrayList<>();
    private final List<PeerRequest<String, Long>> terms = new ArrayList<>();
    private final List<PeerRequest<Long, OptionalLong>> digests = new ArrayList<>();
    private Duration lastForwardTimeout = Duration.ZERO;

    /** Returns the batches of commands forwarded so far. */
    public List<PeerRequest<List<ForwardedCommand>, List<ForwardedOutcome>>> forwards() {
        return forwards;
    }

    /** Returns the timeout of the last forwarded batch. */
    public Duration lastForwardTimeout() {
        return lastForwardTimeout;
    }

    /** Returns the read index requests so far, each with its term. */
    public List<PeerRequest<Long, ReadIndexResult>> readIndexes() {
        return readIndexes;
    }

    /** Returns the requests for a peer's current term so far. */
    public List<PeerRequest<String, Long>> terms() {
        return terms;
    }

    /** Returns the state digest requests so far, each with its log index. */
    public List<PeerRequest<Long, OptionalLong>> digests() {
        return digests;
    }

    @Override
    public CompletableFuture<List<ForwardedOutcome>> forward(
            String nodeId, List<ForwardedCommand> commands, Duration timeout) {
        PeerRequest<List<ForwardedCommand>, List<ForwardedOutcome>> call =
                new PeerRequest<>(nodeId, commands, new CompletableFuture<>());
        forwards.add(call);
        lastForwardTimeout = timeout;
        return call.response();
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout) {
        PeerRequest<Long, ReadIndexResult> call = new PeerRequest<>(nodeId, term, new CompletableFuture<>());
        readIndexes.add(call);
        return call.response();
    }

    @Override
    public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
        PeerRequest<String, Long> call = new PeerRequest<>(nodeId, nodeId, new CompletableFuture<>());
        terms.add(call);
        return call.response();
    }

    @Override
    public CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout) {
        PeerRequest<Long, OptionalLong> call = new PeerRequest<>(nodeId, logIndex, new CompletableFuture<>());
        digests.add(call);
        return call.response();
    }
}
