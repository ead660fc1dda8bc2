package io.serviceregistry.bench.robustness.workload;

import com.google.protobuf.Message;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.history.proto.TokenUse;
import io.serviceregistry.bench.history.proto.WatchPiece;
import io.serviceregistry.bench.load.GrpcErrorDetailsReader;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.HistoryWriter;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.testkit.Unchecked;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records the requests and responses of the clients in a history file for the checkers, and tracks the clients' progress. Thread-safe. */
public final class HistoryRecorder implements Closeable {
    /** The error metadata keys that hold the numeric detail of a rejection. A rejection has at most one of them. */
    private static final List<String> DETAILS = List.of(
            "lease_id", "modified_revision", "limit", "required_level", "not_after_millis", "session_id", "condition");

    private final HistoryWriter history;
    private final Set<String> faulty;
    private final Map<String, Long> writesThrough = new HashMap<>();
    private final Map<String, Long> readsThrough = new HashMap<>();
    private final Map<Outcome, Long> writes = new HashMap<>();
    private final SortedMap<String, Long> failures = new TreeMap<>();
    private final SortedMap<String, SortedMap<String, Long>> responders = new TreeMap<>();
    private long readsFromFaulty;
    private long lastLogIndex;
    private long lastRevision;
    private long lastWriteCallNanos = Long.MIN_VALUE;

    /**
     * @param faulty the live set of nodes that are currently affected by a fault
     */
    public HistoryRecorder(Path file, Set<String> faulty) {
        this.faulty = faulty;
        Unchecked.run(() -> Files.createDirectories(file.toAbsolutePath().getParent()));
        history = Unchecked.get(() -> new HistoryWriter(file, "clients of a fault run"));
    }

    /** Returns the nanoseconds since the recording started. */
    public long nanos() {
        return history.nanos();
    }

    void succeeded(Operation.Builder operation, ResponseHeader header, Message response) {
        countResponse(header, operation.getRequestCase().name().toLowerCase(Locale.ROOT));
        if (header.hasAgeMillis()) {
            operation.setAgeMillis(header.getAgeMillis());
        }
        completed(operation
                .clearReason()
                .setOutcome(Outcome.OUTCOME_OK)
                .setRevision(header.getRevision())
                .setLogIndex(header.getLogIndex())
                .setCommandIndex(header.getCommandIndex())
                .setResponse(response.toByteString()));
    }

    /** Records an operation that the state machine rejected. The caller must already have set its reason. */
    void rejected(Operation.Builder operation, Map<String, String> details) {
        if (details.containsKey("age_millis")) {
            operation.setAgeMillis(number(details, "age_millis"));
        }
        completed(operation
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

    /** Records a finished operation. The caller must already have set its outcome. */
    void completed(Operation.Builder operation) {
        history.add(operation.setReturnNanos(nanos()));
        count(operation);
    }

    /** Records a finished call that used or revoked a token. A null {@code failure} means success. */
    void tokenUsed(TokenUse.Builder use, @Nullable Throwable failure) {
        history.add(
                use.setReturnNanos(nanos()).setReason(failure == null ? "" : GrpcErrorDetailsReader.reason(failure)));
    }

    private synchronized void countResponse(ResponseHeader header, String kind) {
        responders.computeIfAbsent(kind, unused -> new TreeMap<>()).merge(header.getNodeId(), 1L, Long::sum);
    }

    private synchronized void count(Operation.Builder operation) {
        boolean isRead =
                !HistoryOp.Kind.valueOf(operation.getRequestCase().name()).isWrite();
        boolean isDefinite = operation.getOutcome() == Outcome.OUTCOME_OK;
        lastLogIndex = Math.max(lastLogIndex, operation.getLogIndex());
        lastRevision = Math.max(lastRevision, operation.getRevision());
        if (!isRead) {
            writes.merge(operation.getOutcome(), 1L, Long::sum);
        }
        if (isDefinite) {
            (isRead ? readsThrough : writesThrough).merge(operation.getNode(), 1L, Long::sum);
            readsFromFaulty += isRead && faulty.contains(operation.getNode()) ? 1 : 0;
            lastWriteCallNanos = isRead ? lastWriteCallNanos : Math.max(lastWriteCallNanos, operation.getCallNanos());
        }
    }

    /** Returns a listener that records the streams and responses of a watch. */
    public ResumingWatcher.Listener watch(int number) {
        return new ResumingWatcher.Listener() {
            private WatchPiece.Builder piece(String node) {
                return WatchPiece.newBuilder().setWatch(number).setNode(node).setAtNanos(nanos());
            }

            @Override
            public void onOpen(String node, WatchRequest request) {
                history.add(piece(node).setOpened(request.toByteString()));
            }

            @Override
            public void onResponse(String node, WatchResponse response) {
                history.add(piece(node).setReceived(response.toByteString()));
                if (response.hasSynced()) {
                    countResponse(response.getSynced().getHeader(), "watch");
                }
            }

            @Override
            public void completed(String node, String why) {
                history.add(piece(node).setEnded(why));
            }
        };
    }

    synchronized void failed(String kind, String reason) {
        failures.merge(kind + ' ' + reason, 1L, Long::sum);
    }

    /** Returns the number of writes that a node has completed, including definite rejections. */
    public synchronized long writesThrough(String node) {
        return writesThrough.getOrDefault(node, 0L);
    }

    public synchronized long readsThrough(String node) {
        return readsThrough.getOrDefault(node, 0L);
    }

    /** Returns the latest call time of any completed write. */
    public synchronized long lastWriteCallNanos() {
        return lastWriteCallNanos;
    }

    /** Returns the highest log index in any response. */
    public synchronized long lastLogIndex() {
        return lastLogIndex;
    }

    /** Returns the highest revision in any response. */
    synchronized long lastRevision() {
        return lastRevision;
    }

    public synchronized void addCounts(RobustnessReport report) {
        report.count("writes completed", writes.getOrDefault(Outcome.OUTCOME_OK, 0L));
        report.count("writes reported as not applied", writes.getOrDefault(Outcome.OUTCOME_NOT_APPLIED, 0L));
        report.count("writes indeterminate", writes.getOrDefault(Outcome.OUTCOME_INDETERMINATE, 0L));
        report.count("reads completed", readsThrough.values().stream().reduce(0L, Long::sum));
        report.count("  served by a faulty node", readsFromFaulty);
        report.countEach("attempts failed: ", failures);
    }

    /** Adds the successful operations of each kind, by the node that the response names rather than the one that was called. */
    public synchronized void addResponders(RobustnessReport report) {
        report.countEach("served: ", responders);
    }

    public void flush() throws IOException {
        history.flush();
    }

    @Override
    public void close() throws IOException {
        history.close();
    }
}
