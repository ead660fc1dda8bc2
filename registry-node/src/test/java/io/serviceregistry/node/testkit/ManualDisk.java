package io.serviceregistry.node.testkit;

import io.serviceregistry.node.storage.disk.DiskProgress;
import io.serviceregistry.node.storage.disk.MonitoredDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A fake of the disk progress of a node and its followers, controlled by the test. */
public final class ManualDisk implements MonitoredDisk {
    private final Map<String, Long> acknowledged = new TreeMap<>();
    private final List<String> transfers = new ArrayList<>();
    private CompletableFuture<Void> transferResult = new CompletableFuture<>();
    private DiskProgress progress = DiskProgress.NONE;
    private boolean open = true;

    /** Sets how far the log has been appended, and how far it has been flushed to disk. */
    public void log(long appended, long flushed) {
        progress = new DiskProgress(appended, flushed, progress.votesStarted(), progress.votesWritten());
    }

    /** Sets how many writes of the term and vote have started, and how many have completed. */
    public void votes(long begun, long written) {
        progress = new DiskProgress(progress.logAppended(), progress.logFlushed(), begun, written);
    }

    /** Sets the log index that a follower has acknowledged, which implies that this node is the leader. */
    public void follower(String id, long index) {
        acknowledged.put(id, index);
    }

    /** Simulates a closed log, for which reading the progress throws. */
    public void close() {
        open = false;
    }

    /** Sets the future that later leadership transfers return. */
    public void setTransferResult(CompletableFuture<Void> next) {
        transferResult = next;
    }

    /** Returns the targets of all leadership transfers attempted so far. */
    public List<String> transfers() {
        return transfers;
    }

    @Override
    public DiskProgress progress() {
        if (!open) {
            throw new IllegalStateException("closed");
        }
        return progress;
    }

    @Override
    public Map<String, Long> followerIndexes() {
        return acknowledged;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String follower) {
        transfers.add(follower);
        return transferResult;
    }
}
