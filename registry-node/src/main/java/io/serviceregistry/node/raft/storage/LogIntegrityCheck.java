package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import io.serviceregistry.node.raft.storage.LogSegmentFiles.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log and the newest snapshot before Ratis does, and determines which part of them is usable. Read-only; {@link StorageRecovery}
 * acts on the result.
 *
 * <p>Ratis does not detect that the last entries are missing, nor a gap between the snapshot and the log. It also deletes purged segments
 * from the newest to the oldest, so a crash can leave a harmless gap below the snapshot.
 */
final class LogIntegrityCheck {
    /** The position before the first entry. */
    private static final TermIndex BEFORE_FIRST = TermIndex.valueOf(0, -1);

    private final List<String> problems = new ArrayList<>();
    private final List<Path> unusable = new ArrayList<>();
    private final List<Path> obsolete = new ArrayList<>();
    private final List<LogSegmentScan> usable = new ArrayList<>();
    private TermIndex snapshot = BEFORE_FIRST;
    private TermIndex end = BEFORE_FIRST;
    private @Nullable TermIndex formerEnd = BEFORE_FIRST;

    private LogIntegrityCheck() {}

    /**
     * Checks the files of a Raft group.
     *
     * @param term the node's current term
     * @param committed the {@link DurableLogIndexFile}
     * @param acknowledged the {@link AcknowledgedIndexFile}
     */
    static LogIntegrityCheck of(Path group, long term, Mark committed, Mark acknowledged, SnapshotPreload preload)
            throws IOException {
        LogIntegrityCheck check = new LogIntegrityCheck();
        check.readSnapshots(group.resolve("sm"), preload);
        check.readSegments(LogSegmentFiles.list(group.resolve("current")), term);
        // A later leader may legitimately replace acknowledged entries that were not committed.
        long acknowledgedIndex = check.end.getTerm() > acknowledged.term() ? -1 : acknowledged.index();
        check.requireUpTo(Math.max(committed.index(), acknowledgedIndex));
        return check;
    }

    private void readSnapshots(Path directory, SnapshotPreload preload) throws IOException {
        List<Path> newestFirst = Files.isDirectory(directory) ? SnapshotDirectory.files(directory) : List.of();
        if (!newestFirst.isEmpty()) {
            formerEnd = SnapshotDirectory.position(newestFirst.get(0));
        }
        for (Path file : newestFirst) {
            if (preload.isIntact(file)) {
                snapshot = SnapshotDirectory.position(file);
                end = snapshot;
                return;
            }
            problems.add(file.getFileName() + " is damaged");
            unusable.add(file);
        }
    }

    private void readSegments(List<Segment> segments, long term) throws IOException {
        LogSegmentScan previous = null;
        boolean isReachable = true;
        for (Segment segment : segments) {
            LogSegmentScan scan = LogSegmentScan.of(segment);
            boolean follows = previous != null
                    && previous.isIntact()
                    && !previous.segment().open()
                    && segment.first() == previous.lastIndex() + 1;
            if (!follows && segment.first() <= snapshot.getIndex() + 1) {
                dropUsable();
            } else if (!follows && isReachable) {
                isReachable = false;
                if (previous == null || previous.isIntact()) {
                    problems.add("the entries before " + segment.file().getFileName() + " are missing");
                }
            }
            if (isReachable) {
                usable.add(scan);
            } else {
                unusable.add(segment.file());
            }
            if (!scan.isIntact()) {
                problems.add(describe(scan));
            }
            previous = scan;
        }
        if (!usable.isEmpty() && usable.get(usable.size() - 1).lastIndex() < snapshot.getIndex()) {
            dropUsable();
        }
        dropConflicting();
        for (LogSegmentScan scan : usable) {
            TermIndex last = scan.last();
            end = last != null && last.getIndex() > end.getIndex() ? last : end;
        }
        if (previous != null) {
            TermIndex ofLog = previous.formerEnd(term);
            formerEnd =
                    ofLog == null || formerEnd == null || ofLog.getIndex() > formerEnd.getIndex() ? ofLog : formerEnd;
        }
    }

    /** Discards the segments found so far, because the snapshot covers them and Ratis cannot continue from them. */
    private void dropUsable() {
        usable.forEach(scan ->
                (scan.isIntact() ? obsolete : unusable).add(scan.segment().file()));
        usable.clear();
    }

    /**
     * Discards a deposed leader's entries that conflict with the newest snapshot. They remain if a power loss has undone their removal, or
     * if a release up to 1.0.0 installed that snapshot. Segments that may continue the snapshot are kept.
     */
    private void dropConflicting() {
        for (int i = usable.size() - 1; i >= 0; i--) {
            LogSegmentScan scan = usable.get(i);
            if (scan.conflictsWith(snapshot)) {
                problems.add(scan.segment().file().getFileName() + " has uncommitted entries that a snapshot replaced");
                List<LogSegmentScan> replaced =
                        usable.subList(0, scan.lastIndex() == snapshot.getIndex() ? i + 1 : usable.size());
                replaced.forEach(each -> unusable.add(each.segment().file()));
                replaced.clear();
                return;
            }
        }
    }

    private void requireUpTo(long index) {
        if (formerEnd != null && formerEnd.getIndex() < index) {
            problems.add("the log ends at entry " + end.getIndex() + ", but this node had stored entry " + index);
            formerEnd = null;
        }
    }

    private static String describe(LogSegmentScan scan) {
        boolean isTorn = scan.segment().open() && scan.tail().kind() == LogSegmentTail.Kind.TORN;
        return scan.segment().file().getFileName() + (isTorn ? " is incomplete" : " is damaged") + " after entry "
                + scan.lastIndex();
    }

    /** Returns descriptions of the problems found, for an operator; empty if the files are intact. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns the files that are damaged, that follow a gap, or that conflict with the snapshot. Snapshots come first. */
    List<Path> unusable() {
        return List.copyOf(unusable);
    }

    /** Returns the intact segments that the snapshot covers and that must be deleted, the oldest first. */
    List<Path> obsolete() {
        return List.copyOf(obsolete);
    }

    /** Returns the last usable segment if only its first part is intact, and null otherwise. */
    @Nullable
    LogSegmentScan toTruncate() {
        LogSegmentScan last = usable.isEmpty() ? null : usable.get(usable.size() - 1);
        return last == null || last.isIntact() ? null : last;
    }

    /** Returns the last entry that the usable files hold. */
    TermIndex end() {
        return end;
    }

    /** Returns whether the usable files may lack an entry that this node has acknowledged. */
    boolean losesEntries() {
        return formerEnd == null || formerEnd.getIndex() > end.getIndex();
    }

    /** Returns an upper bound of the log's last position before the damage, or null if it is unknown. */
    @Nullable
    TermIndex formerEnd() {
        return formerEnd;
    }

    /** Returns whether the only problem is an unacknowledged write that a power loss interrupted. */
    boolean isTornWrite() {
        LogSegmentScan last = toTruncate();
        return problems.size() == 1
                && !losesEntries()
                && last != null
                && last.segment().open()
                && last.tail().kind() == LogSegmentTail.Kind.TORN;
    }
}
