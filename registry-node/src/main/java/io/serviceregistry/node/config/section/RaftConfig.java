package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Settings of Raft elections, snapshots and log retention.
 *
 * @param electionTimeoutMin the lower bound of the random time without contact to a leader after which a follower starts an election
 * @param requestTimeout the timeout of a request between nodes
 * @param snapshotEntries the number of log entries that triggers a snapshot
 * @param snapshotCommands the number of commands that triggers a snapshot; under load one entry contains hundreds
 * @param snapshotBytes the size of new log entries that triggers a snapshot
 * @param snapshotInterval the elapsed time that triggers a snapshot
 * @param preservedLogEntries the number of entries retained before a snapshot, so that a briefly unreachable node catches up from the log
 */
public record RaftConfig(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration requestTimeout,
        int snapshotEntries,
        int snapshotCommands,
        long snapshotBytes,
        Duration snapshotInterval,
        long logSegmentBytes,
        int preservedLogEntries) {
    public RaftConfig {
        RangeCheck.check("raft.election-timeout-min", electionTimeoutMin, "100ms", "1m");
        RangeCheck.check("raft.election-timeout-max", electionTimeoutMax, "100ms", "2m");
        // With a narrower range of election timeouts, nodes start elections at the same time and split the vote.
        Duration least = electionTimeoutMin.plus(electionTimeoutMin.dividedBy(2));
        if (electionTimeoutMax.compareTo(least) < 0) {
            throw new ConfigException(
                    "raft.election-timeout-max",
                    DurationFormat.format(electionTimeoutMax),
                    "at least " + DurationFormat.format(least) + ", 1.5 times raft.election-timeout-min");
        }
        RangeCheck.check("raft.request-timeout", requestTimeout, "100ms", "1m");
        RangeCheck.check("raft.snapshot-entries", snapshotEntries, 100, 10_000_000);
        RangeCheck.check("raft.snapshot-commands", snapshotCommands, 100, 1_000_000_000);
        RangeCheck.checkSize("raft.snapshot-size", snapshotBytes, "1MB", "4GB");
        RangeCheck.check("raft.snapshot-interval", snapshotInterval, "1s", "24h");
        // A log segment must fit an entry of 1 MB. It is also the unit in which the log is purged.
        RangeCheck.checkSize("raft.log-segment-size", logSegmentBytes, "2MB", "1GB");
        RangeCheck.check("raft.preserved-log-entries", preservedLogEntries, 100, 10_000_000);
    }
}
