package io.serviceregistry.node.raft.storage;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import io.serviceregistry.node.storage.file.DamagedFileException;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import io.serviceregistry.node.storage.file.StorageRepairRecorder.Kind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and repairs the Raft files of a node before Ratis opens them (ADR 0026). Blocks on disk I/O.
 *
 * <p>If a repair may remove an acknowledged entry, the {@link VoteBlockAfterLogLoss} is persisted first. A crash during a repair therefore only leads
 * to another repair.
 */
public final class StorageRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(StorageRecovery.class);

    private final Path group;
    private final StorageRepairRecorder repairs;
    private final RaftConfigurationFile configuration;
    private final AcknowledgedIndexFile acknowledged;
    private final DurableLogIndexFile lowWater;
    private final VoteBlockAfterLogLoss fence;

    private StorageRecovery(Path storageDir, Path group, int initialVoters, SnapshotPreload preload)
            throws IOException {
        this.group = group;
        this.repairs = new StorageRepairRecorder(storageDir.resolveSibling(""));
        SnapshotInstaller.in(group).recover();
        this.configuration = new RaftConfigurationFile(group);
        configuration.recover(TermAndVoteFile.isOfOlderRelease(group), repairs);
        long term = recoverTerm();
        this.fence = VoteBlockAfterLogLoss.open(storageDir, term, repairs);

        Path acknowledgedFile = AcknowledgedIndexFile.file(storageDir);
        Optional<Mark> lastAcknowledged = AcknowledgedIndexFile.read(acknowledgedFile);
        Path lowWaterFile = RaftPaths.lowWaterFile(storageDir);
        Optional<Mark> committed = DurableLogIndexFile.read(lowWaterFile);
        boolean isMarkLost = committed.isEmpty() && (Files.exists(lowWaterFile) || lastAcknowledged.isPresent());
        requireTerm(term, committed.orElse(Mark.NONE));
        requireTerm(term, lastAcknowledged.orElse(Mark.NONE));

        // While the fence is active, the log may end before the marks. Entries acknowledged beyond the fence must still
        // exist.
        LogIntegrityCheck log = LogIntegrityCheck.of(
                group,
                term,
                fence.isActive() ? Mark.NONE : committed.orElse(Mark.NONE),
                lastAcknowledged.filter(mark -> !fence.covers(mark)).orElse(Mark.NONE),
                preload);
        boolean isAlone = configuration.voters().orElse(initialVoters) == 1;
        if (isMarkLost && lastAcknowledged.isEmpty() && !fence.isActive()) {
            activateFence(VoteBlockAfterLogLoss.afterTerm(term), lowWaterFile.getFileName() + " is damaged", isAlone);
        }
        if (log.losesEntries()) {
            activateFence(
                    Objects.requireNonNullElse(log.formerEnd(), VoteBlockAfterLogLoss.afterTerm(term)),
                    String.join("; ", log.problems()),
                    isAlone);
        }
        repair(log);

        if (isMarkLost) {
            Files.deleteIfExists(lowWaterFile);
            repairs.record(Kind.METADATA, "Recreated the damaged or missing file " + lowWaterFile);
        }
        if (lastAcknowledged.isEmpty() && Files.exists(acknowledgedFile)) {
            repairs.record(Kind.METADATA, "Recreated the damaged file " + acknowledgedFile);
        }
        this.lowWater = DurableLogIndexFile.open(lowWaterFile);
        this.acknowledged = AcknowledgedIndexFile.open(acknowledgedFile);
    }

    /**
     * Checks the Raft files, and repairs them where possible.
     *
     * @param initialVoters the number of voters to assume if no membership is stored yet
     * @throws DamagedLogException if the node cannot start safely; its log and snapshots are unchanged then
     */
    public static StorageRecovery run(Path storageDir, String clusterId, int initialVoters, SnapshotPreload preload)
            throws IOException {
        return new StorageRecovery(storageDir, RaftPaths.groupDirectory(storageDir, clusterId), initialVoters, preload);
    }

    /** Returns the path of a file next to the Raft directory, so that the file survives the loss of that directory. */
    static Path siblingFile(Path storageDir, String suffix) {
        return storageDir.resolveSibling(storageDir.getFileName() + "." + suffix);
    }

    private long recoverTerm() throws IOException {
        try {
            return TermAndVoteFile.recoverTerm(group, repairs);
        } catch (DamagedFileException e) {
            throw new DamagedLogException(e.getMessage() + ": the node's term and vote are lost", e);
        }
    }

    /** Fails if the stored term is below that of a mark. Such a node could vote twice in one term, which the fence cannot prevent. */
    private void requireTerm(long term, Mark mark) throws DamagedLogException {
        if (term < mark.term()) {
            throw new DamagedLogException(group + " has term " + term + ", but this node was in term " + mark.term()
                    + ": the directory is incomplete or an older copy");
        }
    }

    private void activateFence(TermIndex formerEnd, String reason, boolean isAlone) throws IOException {
        if (isAlone) {
            throw new DamagedLogException(
                    group + ": " + reason + ", and there is no other member to copy the entries from");
        }
        fence.activate(formerEnd);
    }

    private void repair(LogIntegrityCheck log) throws IOException {
        for (Path covered : log.obsolete()) {
            LOG.info("Deleting {}, which the newest snapshot covers", covered);
            Files.delete(covered);
        }
        if (log.problems().isEmpty()) {
            return;
        }
        String removed = "";
        LogSegmentScan toTruncate = log.toTruncate();
        if (toTruncate != null || !log.unusable().isEmpty()) {
            Path backupDir = repairs.newDirectory();
            for (Path file : log.unusable()) {
                Files.move(file, backupDir.resolve(file.getFileName()));
                DurableFiles.fsyncParent(file);
            }
            if (toTruncate != null) {
                truncate(toTruncate, backupDir);
            }
            DurableFiles.fsync(backupDir);
            removed = " The removed data is in " + backupDir + '.';
        }
        String problems = String.join("; ", log.problems());
        if (log.isTornWrite()) {
            repairs.record(
                    Kind.TORN_WRITE,
                    "Truncated a torn write at the end of the Raft log: " + problems + ". It was never acknowledged."
                            + removed);
        } else {
            String outcome = log.losesEntries()
                    ? "Repairing it from the leader, starting after entry "
                            + log.end().getIndex() + '.'
                    : "The remaining files hold every entry.";
            repairs.record(Kind.LOG, "The Raft storage is damaged: " + problems + ". " + outcome + removed);
        }
    }

    private static void truncate(LogSegmentScan scan, Path backupDir) throws IOException {
        Path file = scan.segment().file();
        if (scan.last() == null) {
            Files.move(file, backupDir.resolve(file.getFileName()));
        } else {
            Path copy = backupDir.resolve(file.getFileName() + ".from-byte-" + scan.intactBytes());
            try (FileChannel segment = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                    FileChannel rest =
                            FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                for (long position = scan.intactBytes(); position < segment.size(); ) {
                    position += segment.transferTo(position, segment.size() - position, rest);
                }
                rest.force(true);
                segment.truncate(scan.intactBytes());
                segment.force(true);
            }
            if (!scan.segment().open()) {
                Path shorter = file.resolveSibling("log_" + scan.segment().first() + '-' + scan.lastIndex());
                Files.move(file, shorter, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFiles.fsyncParent(file);
    }

    public StorageRepairRecorder repairs() {
        return repairs;
    }

    public RaftConfigurationFile configuration() {
        return configuration;
    }

    public DurableLogIndexFile lowWater() {
        return lowWater;
    }

    public AcknowledgedIndexFile acknowledged() {
        return acknowledged;
    }

    public VoteBlockAfterLogLoss fence() {
        return fence;
    }
}
