package io.serviceregistry.bench.fault;

import com.google.protobuf.Message;
import io.serviceregistry.bench.history.HistoryWriter;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.history.proto.TokenUse;
import io.serviceregistry.bench.history.proto.WatchPiece;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Takes down what clients do and hear, for the judges of a run, and knows how far the clients have come. Thread-safe.
 */
final class Recorder implements Closeable {
    /** Details of a refusal, of which each has one at most. */
    private static final List<String> DETAILS =
            List.of("lease_id", "modified_revision", "limit", "required_level", "not_after_millis");

    private final HistoryWriter history;
    private final Set<String> sick;
    private final Map<String, Long> writesThrough = new HashMap<>();
    private final Map<String, Long> readsThrough = new HashMap<>();
    private final Map<Outcome, Long> writes = new HashMap<>();
    private final SortedMap<String, Long> failures = new TreeMap<>();
    private long readsFromSick;
    private long lastLogIndex;
    private long lastRevision;
    private long lastWriteCallNanos = Long.MIN_VALUE;

    /** @param sick the nodes that a fault is aimed at right now */
    Recorder(Path file, Set<String> sick) {
        this.sick = sick;
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            history = new HistoryWriter(file, "clients of a fault run");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The time of the recording. */
    long nanos() {
        return history.nanos();
    }

    /** An operation was granted. */
    void granted(Operation.Builder operation, ResponseHeader header, Message response) {
        if (header.hasAgeMillis()) {
            operation.setAgeMillis(header.getAgeMillis());
        }
        ended(operation
                .clearReason()
                .setOutcome(Outcome.OUTCOME_OK)
                .setRevision(header.getRevision())
                .setLogIndex(header.getLogIndex())
                .setCommandIndex(header.getCommandIndex())
                .setResponse(response.toByteString()));
    }

    /** The state refused an operation, which has its reason already. */
    void refused(Operation.Builder operation, Map<String, String> details) {
        if (details.containsKey("age_millis")) {
            operation.setAgeMillis(number(details, "age_millis"));
        }
        ended(operation
                .setOutcome(Outcome.OUTCOME_OK)
                .setRevision(number(details, "revision"))
                .setLogIndex(number(details, "log_index"))
                .setCommandIndex((int) number(details, "command_index"))
                .setDetail(DETAILS.stream()
                        .filter(details::containsKey)
                        .mapToLong(name -> number(details, name))
                        .findFirst()
                        .orElse(0)));
    }

    private static long number(Map<String, String> details, String name) {
        return Long.parseLong(details.getOrDefault(name, "0"));
    }

    /** An operation has ended, with the outcome that it has. */
    void ended(Operation.Builder operation) {
        history.add(operation.setReturnNanos(nanos()));
        count(operation);
    }

    /** Something that was done with a token has ended; without a failure it has succeeded. */
    void used(TokenUse.Builder use, @Nullable Throwable failure) {
        history.add(use.setReturnNanos(nanos()).setReason(failure == null ? "" : NodeCalls.reasonOf(failure)));
    }

    private synchronized void count(Operation.Builder operation) {
        boolean isRead = operation.hasGet() || operation.hasDiscover() || operation.hasList();
        boolean isAnswer = operation.getOutcome() == Outcome.OUTCOME_OK;
        lastLogIndex = Math.max(lastLogIndex, operation.getLogIndex());
        lastRevision = Math.max(lastRevision, operation.getRevision());
        if (!isRead) {
            writes.merge(operation.getOutcome(), 1L, Long::sum);
        }
        if (isAnswer) {
            (isRead ? readsThrough : writesThrough).merge(operation.getNode(), 1L, Long::sum);
            readsFromSick += isRead && sick.contains(operation.getNode()) ? 1 : 0;
            lastWriteCallNanos = isRead ? lastWriteCallNanos : Math.max(lastWriteCallNanos, operation.getCallNanos());
        }
    }

    /** Takes down what a watch is told. */
    Watcher.Reader watch(int number) {
        return new Watcher.Reader() {
            private WatchPiece.Builder piece(String node) {
                return WatchPiece.newBuilder().setWatch(number).setNode(node).setAtNanos(nanos());
            }

            @Override
            public void opened(String node, WatchRequest request) {
                history.add(piece(node).setOpened(request.toByteString()));
            }

            @Override
            public void told(String node, WatchResponse response) {
                history.add(piece(node).setReceived(response.toByteString()));
            }

            @Override
            public void ended(String node, String why) {
                history.add(piece(node).setEnded(why));
            }
        };
    }

    /** Counts an attempt that failed, by its reason. */
    synchronized void failed(String kind, String reason) {
        failures.merge(kind + ' ' + reason, 1L, Long::sum);
    }

    /** How many writes a node has answered. */
    synchronized long writesThrough(String node) {
        return writesThrough.getOrDefault(node, 0L);
    }

    /** How many reads a node has answered. */
    synchronized long readsThrough(String node) {
        return readsThrough.getOrDefault(node, 0L);
    }

    /** When the answered write that was called last was called. */
    synchronized long lastWriteCallNanos() {
        return lastWriteCallNanos;
    }

    /** The highest log index that any answer told of. */
    synchronized long lastLogIndex() {
        return lastLogIndex;
    }

    /** The highest revision that any answer told of. */
    synchronized long lastRevision() {
        return lastRevision;
    }

    /** What came of it, for people. */
    synchronized Map<String, String> counts() {
        Map<String, String> counts = new LinkedHashMap<>();
        counts.put("writes answered", count(Outcome.OUTCOME_OK));
        counts.put("writes not applied, as was said", count(Outcome.OUTCOME_NOT_APPLIED));
        counts.put("writes in doubt", count(Outcome.OUTCOME_INDETERMINATE));
        counts.put(
                "reads answered",
                Long.toString(readsThrough.values().stream()
                        .mapToLong(Long::longValue)
                        .sum()));
        counts.put("  of them by a node under attack", Long.toString(readsFromSick));
        failures.forEach((what, times) -> counts.put("attempts failed: " + what, Long.toString(times)));
        return counts;
    }

    private String count(Outcome outcome) {
        return Long.toString(writes.getOrDefault(outcome, 0L));
    }

    void flush() throws IOException {
        history.flush();
    }

    @Override
    public void close() throws IOException {
        history.close();
    }
}
