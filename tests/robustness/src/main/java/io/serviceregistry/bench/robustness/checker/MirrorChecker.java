package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.history.proto.WatchPiece;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.robustness.checker.ExpectedWatchEvents.Replay;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Checks the reads and watches of a mirror against the Raft log of the remote cluster, replayed on the model. In the history, all writes
 * went to the remote cluster, and all reads and watches to its mirrors. Violations are named after the guarantees in
 * docs/concepts/guarantees.md. Single-use and not thread-safe.
 */
public final class MirrorChecker {
    private static final int MAX_VIOLATIONS = 3; // for each guarantee; later ones usually follow from the first

    /**
     * The configuration of the link.
     *
     * @param name the name of the remote
     * @param foundingId the bootstrap id of the remote cluster whose log is checked; any other id belongs to its successor after a data loss
     * @param exported tests whether the link's token may discover a service
     * @param staleAfter the setting {@code federation.stale-after} of the local nodes
     */
    public record Link(String name, long foundingId, Predicate<String> exported, Duration staleAfter) {}

    /** A period of the history in which a local node was running, so that it had to respond to every read. */
    public record Uptime(String node, long fromNanos, long untilNanos) {}

    /** A successful read. */
    private record Read(HistoryOp op, DiscoverRequest request, DiscoverResponse response) {
        ResponseHeader header() {
            return response.getHeader();
        }
    }

    private final Link link;
    private final ExpectedWatchEvents remote;
    private final RobustnessReport report = new RobustnessReport();
    private final Map<String, Integer> violations = new HashMap<>();

    private MirrorChecker(Link link, ExpectedWatchEvents remote) {
        this.link = link;
        this.remote = remote;
    }

    /** Checks a history, given the events of the remote's log. */
    public static RobustnessReport check(
            OperationHistory history, ExpectedWatchEvents remote, Link link, List<Uptime> uptimes) throws IOException {
        MirrorChecker checker = new MirrorChecker(link, remote);
        if (history.truncated()) {
            checker.report.addUndecided("the history is truncated or damaged");
        }
        List<Read> all = history.operations().stream()
                .filter(op -> op.kind() == HistoryOp.Kind.DISCOVER && op.isSuccess())
                .map(op -> new Read(op, op.discover(), (DiscoverResponse) op.response()))
                .toList();
        List<Read> reads = all.stream().filter(checker::isBeforeDataLoss).toList();
        if (reads.isEmpty()) {
            checker.report.addUndecided("no read of a mirror succeeded");
        }
        checker.checkContents(reads);
        checker.checkAges(reads, history.operations());
        checker.checkLabels(all);
        checker.checkAvailability(history.operations(), uptimes);
        checker.checkRetention(all);
        checker.checkWatches(history);
        return checker.report;
    }

    private boolean isBeforeDataLoss(Read read) {
        return read.header().getFoundingId() == link.foundingId();
    }

    /** Checks that each read has exactly the remote's matching instances at the revision that it reports. */
    private void checkContents(List<Read> reads) {
        ExpectedWatchEvents.Replay replay = remote.new Replay();
        List<Read> byRevision = new ArrayList<>(reads);
        byRevision.sort(Comparator.comparingLong(read -> read.header().getRevision()));
        int unexported = 0;
        for (Read read : byRevision) {
            replay.advance(read.header().getRevision());
            String service = read.request().getService();
            List<Instance> actual = read.response().getInstancesList();
            if (!link.exported().test(service)) {
                unexported++;
                if (!actual.isEmpty() || read.response().getTotal() > 0) {
                    violated("OnlyExportedServices", read, "returned a service that the remote has not exported");
                }
                continue;
            }
            List<Instance> expected = replay.state().values().stream()
                    .filter(instance -> key(instance).getService().equals(service))
                    .filter(instance -> RegistryModel.matches(read.request().getFilter(), instance))
                    .sorted(Comparator.comparing(instance -> key(instance).getInstanceId()))
                    .toList();
            if (!expected.equals(actual)) {
                violated("MirrorMatchesRemote", read, difference(expected, actual));
            }
        }
        report.count("mirror reads checked against the remote's log", reads.size());
        report.count("  of a service without a grant", unexported);
    }

    /** Checks that each read includes every exported change that was acknowledged more than its age before the read was sent. */
    private void checkAges(List<Read> reads, List<HistoryOp> operations) {
        NavigableMap<Long, Long> acknowledged = acknowledgedRevisions(operations);
        long maxAgeMillis = 0;
        int unknown = 0;
        for (Read read : reads) {
            if (read.header().getAgeUnknown()) {
                unknown++;
                continue;
            }
            long ageMillis = read.header().getAgeMillis();
            maxAgeMillis = Math.max(maxAgeMillis, ageMillis);
            Map.Entry<Long, Long> due =
                    acknowledged.lowerEntry(read.op().callNanos() - TimeUnit.MILLISECONDS.toNanos(ageMillis));
            if (due != null && due.getValue() > read.header().getRevision()) {
                violated(
                        "MirrorReportsAge",
                        read,
                        String.format(
                                Locale.ROOT,
                                "reports an age of %d ms, but lacks revision %d, which was acknowledged at %.3f s",
                                ageMillis,
                                due.getValue(),
                                due.getKey() / 1e9));
            }
        }
        report.count("  with unknown age", unknown);
        report.count("  highest known age, in ms", maxAgeMillis);
    }

    /** Returns, by time, the highest revision with a change of an exported service that the remote had acknowledged until then. */
    private NavigableMap<Long, Long> acknowledgedRevisions(List<HistoryOp> operations) {
        NavigableSet<Long> exported = remote.between(remote.baseRevision(), Long.MAX_VALUE).stream()
                .filter(event -> link.exported().test(event.getKey().getService()))
                .map(WatchEvent::getRevision)
                .collect(Collectors.toCollection(TreeSet::new));
        NavigableMap<Long, Long> acknowledged = new TreeMap<>();
        for (HistoryOp op : operations) {
            Long revision = exported.floor(op.record().getRevision());
            if (op.kind().isWrite() && op.isSuccess() && revision != null) {
                acknowledged.merge(op.returnNanos(), revision, Math::max);
            }
        }
        long highest = 0;
        for (Map.Entry<Long, Long> entry : acknowledged.entrySet()) {
            highest = Math.max(highest, entry.getValue());
            entry.setValue(highest);
        }
        return acknowledged;
    }

    /** Checks that each response names the remote and an age, and is marked as stale if and only if that age requires it. */
    private void checkLabels(List<Read> reads) {
        long limitMillis = link.staleAfter().toMillis();
        for (Read read : reads) {
            ResponseHeader header = read.header();
            boolean old = header.getAgeUnknown() || header.getAgeMillis() > limitMillis;
            boolean roundedToLimit = Math.abs(header.getAgeMillis() - limitMillis) <= 1;
            if (!header.getCluster().equals(link.name()) || !header.hasAgeMillis()) {
                violated("MirrorReportsAge", read, "does not name its cluster and its age");
            } else if (header.getStale() != old && !roundedToLimit) {
                violated(
                        "MirrorReportsAge",
                        read,
                        "has stale=" + header.getStale() + " at an age of " + header.getAgeMillis() + " ms");
            }
        }
        report.count(
                "  stale",
                reads.stream().filter(read -> read.header().getStale()).count());
    }

    private void checkAvailability(List<HistoryOp> operations, List<Uptime> uptimes) {
        LatencyHistogram latency = new LatencyHistogram("mirror reads");
        for (HistoryOp op : operations) {
            long returnNanos = op.record().getReturnNanos();
            boolean required = op.kind() == HistoryOp.Kind.DISCOVER
                    && uptimes.stream()
                            .anyMatch(uptime -> uptime.node().equals(op.record().getNode())
                                    && op.callNanos() >= uptime.fromNanos()
                                    && returnNanos <= uptime.untilNanos());
            if (required && !op.isSuccess()) {
                violated("MirrorSurvivesPartition", op.describe());
            } else if (required) {
                latency.record(returnNanos - op.callNanos());
            }
        }
        report.count("  latency while the link was cut", latency);
    }

    /**
     * Checks that a mirror retains each instance for its TTL after the remote lost its data. A node learns of the loss only after the start
     * of its last read with the old data, so the TTL is counted from there.
     */
    private void checkRetention(List<Read> reads) {
        Map<List<Object>, Read> lastBeforeLoss = new HashMap<>();
        int checked = 0;
        for (Read read : reads) {
            List<Object> query = List.of(read.op().record().getNode(), read.request());
            Read before = lastBeforeLoss.get(query);
            if (isBeforeDataLoss(read)) {
                lastBeforeLoss.put(query, read);
            } else if (before != null) {
                long elapsedNanos = read.op().returnNanos() - before.op().callNanos();
                List<InstanceKey> retained = before.response().getInstancesList().stream()
                        .filter(instance -> elapsedNanos
                                < TimeUnit.MILLISECONDS.toNanos(
                                        instance.getSpec().getLease().getTtlMillis()))
                        .map(MirrorChecker::key)
                        .toList();
                checked += retained.isEmpty() ? 0 : 1;
                Set<InstanceKey> present = read.response().getInstancesList().stream()
                        .map(MirrorChecker::key)
                        .collect(Collectors.toSet());
                if (!present.containsAll(retained)) {
                    violated(
                            "MirrorSurvivesDataLoss",
                            read,
                            String.format(
                                    Locale.ROOT,
                                    "lacks instances %.1f s after the data loss, within their TTL",
                                    elapsedNanos / 1e9));
                }
            }
        }
        report.count("mirror reads within a TTL of the data loss", checked);
    }

    private void checkWatches(OperationHistory history) throws IOException {
        int steps = 0;
        for (var pieces : history.watches().entrySet()) {
            RecordedWatch watch = RecordedWatch.of(pieces.getKey(), pieces.getValue());
            steps += watch.steps().size();
            report.addAll(WatchChecker.of("mirror watch " + watch.id(), watch.request(), link.exported(), remote)
                    .check(watch.steps()));
        }
        report.count("mirror watches", history.watches().size());
        report.count("  steps checked", steps);
        report.count(
                "  resumed on another node",
                history.watches().values().stream()
                        .mapToInt(MirrorChecker::countMoves)
                        .sum());
    }

    /** Returns how often a watch received a response from a different node than before. */
    private static int countMoves(List<WatchPiece> pieces) {
        List<String> nodes = pieces.stream()
                .filter(WatchPiece::hasReceived)
                .map(WatchPiece::getNode)
                .toList();
        return (int) IntStream.range(1, nodes.size())
                .filter(i -> !nodes.get(i).equals(nodes.get(i - 1)))
                .count();
    }

    private static InstanceKey key(Instance instance) {
        return instance.getSpec().getKey();
    }

    private static String difference(List<Instance> expected, List<Instance> actual) {
        List<Instance> missing =
                expected.stream().filter(each -> !actual.contains(each)).toList();
        List<Instance> extra =
                actual.stream().filter(each -> !expected.contains(each)).toList();
        return "lacks %d instances and has %d others, such as %s and %s"
                .formatted(
                        missing.size(),
                        extra.size(),
                        missing.stream().limit(1).toList(),
                        extra.stream().limit(1).toList())
                .replaceAll("\\s+", " ");
    }

    private void violated(String guarantee, Read read, String problem) {
        violated(guarantee, read.op().describe() + ": " + problem);
    }

    private void violated(String guarantee, String description) {
        if (violations.merge(guarantee, 1, Integer::sum) <= MAX_VIOLATIONS) {
            report.violated(guarantee, description);
        }
    }
}
