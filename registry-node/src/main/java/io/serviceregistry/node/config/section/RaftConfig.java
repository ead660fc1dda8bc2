package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** Settings of Raft elections, snapshots and log retention. */
public record RaftConfig(
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration requestTimeout,
        int snapshotEntries,
        long snapshotBytes,
        Duration snapshotInterval,
        int snapshotCommands,
        long logSegmentBytes,
        int preservedLogEntries) {
    public RaftConfig {
        // With a narrower range of election timeouts, nodes start elections at the same time and split the vote.
        Duration least = electionTimeoutMin.plus(electionTimeoutMin.dividedBy(2));
        if (electionTimeoutMax.compareTo(least) < 0) {
            throw new ConfigException(
                    "raft.election-timeout-max",
                    DurationFormat.format(electionTimeoutMax),
                    "at least " + DurationFormat.format(least) + ", 1.5 times raft.election-timeout-min");
        }
    }

    /** Returns the disk space that the log needs: it grows by the snapshot threshold between snapshots, and is purged in whole segments. */
    public long logReserveBytes() {
        return snapshotBytes + 2 * logSegmentBytes;
    }

    public static RaftConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("raft", "Raft and snapshots", "");
        return new RaftConfig(
                section.duration("raft.election-timeout-min", "500ms", "100ms..1m", """
                        A node without contact to a leader starts an election after a random time between this value and
                        `raft.election-timeout-max`. Shorter timeouts detect a failed leader sooner, but may mistake a pause for a failure.
                        The maximum must be at least 1.5 times the minimum."""),
                section.duration("raft.election-timeout-max", "1000ms", "100ms..2m", """
                        The upper bound of the election timeout. After failed elections, a node waits longer."""),
                section.duration("raft.request-timeout", "2s", "100ms..1m", "The timeout of a request between nodes."),
                section.number("raft.snapshot-entries", 100_000, "100..10_000_000", """
                        A snapshot is written after this many log entries. Lower snapshot thresholds mean faster starts but more disk
                        writes."""),
                section.size("raft.snapshot-size", "64MB", "1MB..4GB", """
                        A snapshot is written after this many bytes of log entries."""),
                section.duration("raft.snapshot-interval", "10m", "1s..24h", "A snapshot is written after this time."),
                section.number("raft.snapshot-commands", 10_000, "100..1_000_000_000", """
                        A snapshot is written after this many commands. A command is one write, or the batch of renewals from one
                        `lease.tick`. Under load, one log entry contains hundreds of commands. So that a node with a large state does not
                        write snapshots continuously, this threshold is ignored for a while after each snapshot: for 5 s, or for 20 times as
                        long as that snapshot took, whichever is longer. A node with a small state writes snapshots earlier, but not
                        before it has logged 500 entries, or a twentieth of this value if that is more."""),
                // A log segment must fit an entry of 1 MB. It is also the unit in which the log is purged.
                section.size("raft.log-segment-size", "4MB", "2MB..1GB", """
                        The maximum size of a log segment file. The entries of the newest three segments are cached on the heap."""),
                section.number("raft.preserved-log-entries", 20_000, "100..10_000_000", """
                        The number of log entries that are kept although the newest snapshot already covers them. A node that was briefly
                        unreachable can then catch up from the log, without downloading a full snapshot."""));
    }
}
