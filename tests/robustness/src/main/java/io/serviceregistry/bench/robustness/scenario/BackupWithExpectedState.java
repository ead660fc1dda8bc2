package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.robustness.checker.DigestChecker;
import io.serviceregistry.bench.robustness.workload.EventRecordingWatch;
import io.serviceregistry.bench.robustness.workload.SingleNodeClient;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.backup.BackupProgress;
import io.serviceregistry.client.internal.backup.BackupSummary;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.testkit.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A backup taken from a cluster under load, with the state that restoring it must produce.
 *
 * @param file the complete backup file
 * @param summary the backup's metadata; the digest checker has a node's digest at the same log index
 * @param content the instances at the backup's revision, as delivered by a watch
 * @param locksAndKeys the lock and the keys that were written around the backup
 * @param attempts the number of backups taken; the earlier ones fell between two digest polls, or inside a coalesced watch step
 */
record BackupWithExpectedState(
        Path file,
        BackupSummary summary,
        Map<InstanceKey, Instance> content,
        BackedUpLocksAndKeys locksAndKeys,
        int attempts) {
    private static final int ATTEMPTS = 60;
    private static final Duration DIGEST_WAIT = Duration.ofMillis(500);

    /**
     * Takes backups until one can be verified exactly: the cluster's digest at its log index and the instances at its revision are both
     * known.
     *
     * @param node a client for the node to back up
     * @param address the address of the node to back up
     * @param digests the checker that collects the nodes' digests; the backup's digest is added to it
     */
    static BackupWithExpectedState take(
            SingleNodeClient node, String address, Path file, DigestChecker digests, RandomGenerator random) {
        try (RegistryClient client = RegistryClient.builder()
                        .name("backup")
                        .addresses(List.of(address))
                        .build();
                EventRecordingWatch watch = new EventRecordingWatch(address, random)) {
            Files.createFile(file);
            BackedUpLocksAndKeys locksAndKeys = new BackedUpLocksAndKeys(node);
            Polling.await("a watch on " + address, () -> watch.hasReached(0));
            for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                BackupSummary summary =
                        AdminCalls.of(client).backup(file, ReadOptions.linearizable(), BackupProgress.NONE);
                Polling.await("the watch to reach " + summary.revision(), () -> watch.hasReached(summary.revision()));
                Optional<Map<InstanceKey, Instance>> content = watch.at(summary.revision());
                if (content.isPresent() && Polling.until(DIGEST_WAIT, () -> digests.hasDigestAt(summary.logIndex()))) {
                    digests.add("the backup", summary.logIndex(), summary.stateDigest());
                    locksAndKeys.continueAfterBackup(node);
                    return new BackupWithExpectedState(file, summary, content.get(), locksAndKeys, attempt);
                }
            }
            throw new IllegalStateException(
                    "of " + ATTEMPTS + " backups, none was at a position with a known digest and known content");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
