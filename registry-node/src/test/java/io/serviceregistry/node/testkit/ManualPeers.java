package io.serviceregistry.node.testkit;

import io.serviceregistry.node.replication.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** A fake peer transport that records requests, and lets the test decide when and how each one completes. */
public final class ManualPeers implements Peers {
    /** A recorded request to a peer, and the future through which the test responds. */
    public record Asked<Q, A>(String nodeId, Q question, CompletableFuture<A> answer) {}

    private final List<Asked<List<ForwardedCommand>, List<ForwardedOutcome>>> forwards = new ArrayList<>();
    private final List<Asked<Long, ReadIndexAnswer>> readIndexes = new ArrayList<>();
    private final List<Asked<String, Long>> terms = new ArrayList<>();
    private final List<Asked<Long, OptionalLong>> digests = new ArrayList<>();

    /** Returns the batches of commands forwarded so far. */
    public List<Asked<List<ForwardedCommand>, List<ForwardedOutcome>>> forwards() {
        return forwards;
    }

    /** Returns the read index requests so far, each with its term. */
    public List<Asked<Long, ReadIndexAnswer>> readIndexes() {
        return readIndexes;
    }

    /** Returns the requests for a peer's current term so far. */
    public List<Asked<String, Long>> terms() {
        return terms;
    }

    /** Returns the state digest requests so far, each with its log index. */
    public List<Asked<Long, OptionalLong>> digests() {
        return digests;
    }

    @Override
    public CompletableFuture<List<ForwardedOutcome>> forward(
            String nodeId, List<ForwardedCommand> commands, Duration timeout) {
        Asked<List<ForwardedCommand>, List<ForwardedOutcome>> asked =
                new Asked<>(nodeId, commands, new CompletableFuture<>());
        forwards.add(asked);
        return asked.answer();
    }

    @Override
    public CompletableFuture<ReadIndexAnswer> readIndex(String nodeId, long term, Duration timeout) {
        Asked<Long, ReadIndexAnswer> asked = new Asked<>(nodeId, term, new CompletableFuture<>());
        readIndexes.add(asked);
        return asked.answer();
    }

    @Override
    public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
        Asked<String, Long> asked = new Asked<>(nodeId, nodeId, new CompletableFuture<>());
        terms.add(asked);
        return asked.answer();
    }

    @Override
    public CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout) {
        Asked<Long, OptionalLong> asked = new Asked<>(nodeId, logIndex, new CompletableFuture<>());
        digests.add(asked);
        return asked.answer();
    }
}
