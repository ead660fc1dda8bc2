package io.serviceregistry.bench.robustness.scenario;

import com.google.protobuf.ByteString;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.inject.SlownessFaults;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/**
 * The {@code snapshots} scenario: slows down the log of up to a minority of the followers, and writes until the leader has purged the
 * entries that they need. Their snapshots then arrive while entries still wait for their disks.
 */
final class SlowFollowerSnapshotScenario extends StorageFaultScenario {
    private static final int SNAPSHOT_ENTRIES = 100;
    private static final int PRESERVED_ENTRIES = 100;

    /** Two such values exceed a batch of the leader, so a follower that acknowledges nothing gets only about eight a second. */
    private static final int VALUE_BYTES = 70_000;

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(40);
    private static final Duration WRITE_DEADLINE = Duration.ofSeconds(10);

    /** Keeps the rate up if commits are slow. */
    private static final int CONCURRENT_WRITES = 8;

    /** On a busy machine, a round can last longer than a disk may by default take for an entry. */
    private static final String SETTINGS = "disk:\n  failed-after: 10m\n";

    /** What follows the arrival of the snapshots. */
    private enum Ending {
        DISK_RECOVERS("the disk recovers"),
        FOLLOWER_KILLED("the follower is killed"),
        LEADER_CHANGES("the leader changes");

        private final String text;

        Ending(String text) {
            this.text = text;
        }
    }

    private final Map<String, Integer> counts = new TreeMap<>();

    SlowFollowerSnapshotScenario(FaultTestSettings plan, int faults) {
        super(
                plan.with(Mode.BULK_KEY_WRITES).plusSettings(SETTINGS),
                FaultSchedule.slowLogs(faults),
                SNAPSHOT_ENTRIES,
                PRESERVED_ENTRIES);
    }

    @Override
    void inject(int number, int total) {
        Polling.await("a leader", () -> cluster.leader().isPresent());
        String leader = cluster.leader().orElse(cluster.nodes().get(0));
        List<String> followers = SeededShuffle.shuffled(cluster.nodes(), random);
        followers.remove(leader);
        List<String> victims = followers.subList(0, 1 + random.nextInt(plan.minority()));
        // The other endings replace the leader's streams, which would hide a stuck one from the final checks.
        Ending ending = number == total ? Ending.DISK_RECOVERS : any(List.of(Ending.values()));
        // Longer than the leader waits for a reply before it sends more, so that the follower's queue is never empty.
        Duration delay = Duration.ofMillis(random.nextInt(2_500, 4_000));
        Duration afterArrival =
                Duration.ofMillis(ending == Ending.DISK_RECOVERS ? random.nextInt(1_000, 2_000) : random.nextInt(500));
        progress("%d of %d: %s need %d ms per fsync until a snapshot arrives from %s, then %s"
                .formatted(number, total, victims, delay.toMillis(), leader, ending.text));
        counts.merge(ending.text, 1, Integer::sum);

        Runnable heal = SlownessFaults.delayLogFsyncs(cluster, victims, delay);
        try {
            writeUntilSnapshotsArrive(leader, victims);
            if (ending == Ending.LEADER_CHANGES) {
                var unused = cluster.calls(leader)
                        .call(
                                AdminServiceGrpc.getTransferLeadershipMethod(),
                                TransferLeadershipRequest.getDefaultInstance(),
                                WRITE_DEADLINE);
            }
            Polling.sleep(afterArrival);
        } finally {
            heal.run();
        }
        if (ending == Ending.FOLLOWER_KILLED) {
            cluster.kill(victims);
            victims.forEach(cluster::restart);
        }
    }

    private void writeUntilSnapshotsArrive(String leader, List<String> victims) {
        Map<String, Long> before = victims.stream().collect(Collectors.toMap(node -> node, this::snapshotsReceived));
        PutKeyRequest ballast = PutKeyRequest.newBuilder()
                .setNamespace("ballast")
                .setKey("ballast")
                .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                .build();
        long startNanos = System.nanoTime();
        Semaphore writes = new Semaphore(CONCURRENT_WRITES);
        Polling.await("snapshots to arrive at " + victims, Polling.TIMEOUT, WRITE_INTERVAL, () -> {
            if (writes.tryAcquire()) {
                // A failed write only delays the snapshot.
                var unused = cluster.calls(leader)
                        .call(KeyValueServiceGrpc.getPutKeyMethod(), ballast, WRITE_DEADLINE)
                        .whenComplete((response, failure) -> writes.release());
            }
            return before.entrySet().stream().allMatch(node -> snapshotsReceived(node.getKey()) > node.getValue());
        });
        progress(String.format(Locale.ROOT, "  the snapshots arrive after %.1f s", secondsSince(startNanos)));
    }

    /** Reads the node's log, because its status shows a snapshot only after the installation, which waits for the disk. */
    private long snapshotsReceived(String node) {
        String log =
                Unchecked.get(() -> Files.readString(cluster.cluster().logFile(node), StandardCharsets.ISO_8859_1));
        return log.lines().filter(line -> line.contains("Receiving snapshot")).count();
    }

    @Override
    Map<String, Integer> counts() {
        return counts;
    }
}
