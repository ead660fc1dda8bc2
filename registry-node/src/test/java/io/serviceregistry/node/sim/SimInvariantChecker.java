package io.serviceregistry.node.sim;

import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Observes all nodes and clients of a simulation, and fails the run if a guarantee is violated. */
final class SimInvariantChecker {
    private static final Set<RejectionReason> DEDUP_REJECTIONS = Set.of(
            RejectionReason.REQUEST_TOO_OLD,
            RejectionReason.REQUEST_ID_REUSED,
            RejectionReason.TOO_MANY_REQUESTS_REMEMBERED);

    private final SimCluster cluster;
    private final SimLeaseChecker leases;
    private final SimLockChecker locks = new SimLockChecker();
    private final List<SimLogEntry> log = new ArrayList<>();
    private final List<Long> digests = new ArrayList<>();
    private final Set<Long> notProposed = new HashSet<>();
    private final Set<Long> logged = new HashSet<>();
    private final Map<Long, Long> operations = new HashMap<>();
    private final Map<Long, Long> effects = new HashMap<>();
    private final NavigableMap<Long, Long> knownAtNanos = new TreeMap<>();
    private long lastOperation;
    private long submissions = Long.MAX_VALUE / 2;
    private long acknowledgedIndex;
    private int acknowledged;
    private int reads;

    SimInvariantChecker(SimCluster cluster, long graceMillis) {
        this.cluster = cluster;
        this.leases = new SimLeaseChecker(cluster, graceMillis);
    }

    /** Checks an entry that a node has applied against the entry and digest of the other nodes. */
    void onApply(
            SimNode node,
            SimLogEntry entry,
            List<CommandResult> results,
            List<List<ChangeSet>> changes,
            StateImage image) {
        int at = (int) entry.index() - 1;
        long digest = cluster.corruption().uncorruptedDigest(node, image);
        cluster.corruption().onApply(node, entry.term(), entry.index());
        if (at > log.size()) {
            throw new AssertionError(node.id() + " left out an entry before " + entry.index());
        }
        if (at == log.size()) {
            log.add(entry);
            digests.add(digest);
            checkEntry(entry, results, changes, image);
        } else if (log.get(at) != entry) {
            throw overwritten(node, entry.index());
        } else if (digests.get(at) != digest) {
            throw new AssertionError("SameDigestAtSameIndex: " + node.id() + " differs at index " + entry.index());
        }
    }

    /** Returns the error to throw if an entry that a node considered committed is overwritten. */
    AssertionError overwritten(SimNode node, long index) {
        String guarantee = index <= acknowledgedIndex ? "AckedMeansDurable" : "SameDigestAtSameIndex";
        return new AssertionError(
                guarantee + ": at " + node.id() + " another entry takes the place of the one at " + index);
    }

    /**
     * Checks a reported divergence for false alarms. Only the corrupted node may be flagged, unless no digest has a majority. If it has
     * restarted from a snapshot beyond the checked index, the digest that it reported earlier still counts against it until the next check.
     */
    void onDivergenceChange(SimNode node, Optional<DigestMismatch> found) {
        node.disturb();
        boolean noMajority = found.isPresent() && found.get().majorityDigest() == null;
        if (found.isPresent() && cluster.corruption().isCorrupt(node)) {
            cluster.corruption().onDetected(node);
        } else if (found.isPresent()
                && !(noMajority && cluster.corruption().isInjected())
                && !(cluster.corruption().wasCorrupted(node)
                        && node.digestAt(found.get().logIndex()).isEmpty())) {
            cluster.world()
                    .violation(new AssertionError("NoFalseAlarm: " + node.id() + " is taken for wrong: " + found));
        }
    }

    private void checkEntry(
            SimLogEntry logEntry, List<CommandResult> results, List<List<ChangeSet>> changes, StateImage image) {
        if (logEntry.entry() == null) {
            return;
        }
        List<LoggedCommand> commands = logEntry.entry().commands();
        for (int i = 0; i < commands.size(); i++) {
            LoggedCommand command = commands.get(i);
            CommandResult result = results.get(i);
            boolean firstAttempt = result.position().logIndex() == logEntry.index()
                    && result.position().commandIndex() == i;
            if (command.request() != null) {
                logged.add(command.notAfterMillis());
                if (notProposed.contains(command.notAfterMillis())) {
                    throw new AssertionError("HonestErrors: in the log at " + logEntry.index()
                            + " is what was said not to be: " + command);
                }
                checkExactlyOnce(command, result, firstAttempt, logEntry.index());
            }
            leases.command(logEntry, command.command(), result, firstAttempt, image.timeMillis());
            leases.checkChanges(logEntry, changes.get(i), image.timeMillis());
            if (firstAttempt) {
                locks.command(logEntry.index(), command, result.outcome(), image.timeMillis());
            }
        }
        leases.checkSessions(logEntry, image);
        locks.checkState(image);
        CatalogView after = new CatalogView(image);
        for (LoggedCommand command : commands) {
            if (command.command() instanceof RenewLeases renewal) {
                leases.renewed(renewal, logEntry, after);
            }
        }
    }

    private void checkExactlyOnce(LoggedCommand command, CommandResult result, boolean firstAttempt, long index) {
        boolean notExecuted = result.outcome() instanceof CommandOutcome.Rejected rejected
                && DEDUP_REJECTIONS.contains(rejected.reason());
        if (firstAttempt && !notExecuted) {
            Long before = effects.putIfAbsent(Objects.requireNonNull(operations.get(command.notAfterMillis())), index);
            if (before != null) {
                throw new AssertionError("ExactlyOnce: " + command + " took effect at " + before + " and at " + index);
            }
        }
    }

    /** Returns a new id for a client operation that must take effect at most once, regardless of retries and request ids. */
    long newOperation() {
        return ++lastOperation;
    }

    /** Returns a new id that distinguishes one attempt of an operation from all others. */
    long newSubmission(long operation) {
        long submission = submissions++;
        operations.put(submission, operation);
        return submission;
    }

    /** Records that a node reported an attempt as not proposed, and checks that it is not in the log. */
    void notProposed(long submission) {
        if (logged.contains(submission)) {
            cluster.world().violation(new AssertionError("HonestErrors: what is in the log was said not to be"));
        }
        notProposed.add(submission);
    }

    /** Checks that a write acknowledged to a client is in the log at the reported position. */
    void acknowledged(RequestId request, CommandResult result) {
        acknowledged++;
        Command command = commandAt(result);
        if (result.outcome() instanceof CommandOutcome.Rejected rejected
                && DEDUP_REJECTIONS.contains(rejected.reason())) {
            return;
        }
        LoggedCommand found = entryAt(result).commands().get(result.position().commandIndex());
        if (found.request() == null
                || !found.request().clientId().equals(request.clientId())
                || found.request().sequence() != request.sequence()) {
            throw new AssertionError(
                    "AckedMeansDurable: " + request + " is not at " + result.position() + ", but " + command);
        }
        sawIndex(result.position().logIndex());
    }

    /** Checks that a renewal acknowledged to a client is in the log at the reported position. */
    void renewed(long leaseId, CommandResult result) {
        acknowledged++;
        if (!(commandAt(result) instanceof RenewLeases renewal)) {
            throw new AssertionError("AckedMeansDurable: no renewal at " + result.position());
        }
        boolean found = false;
        for (int i = 0; i < renewal.size(); i++) {
            found |= renewal.leaseId(i) == leaseId;
        }
        if (!found) {
            throw new AssertionError("AckedMeansDurable: lease " + leaseId + " is not renewed by " + renewal);
        }
        sawIndex(result.position().logIndex());
    }

    private LogEntry entryAt(CommandResult result) {
        long index = result.position().logIndex();
        if (index < 1 || index > log.size()) {
            throw new AssertionError("AckedMeansDurable: nothing is committed at " + result.position());
        }
        LogEntry entry = log.get((int) index - 1).entry();
        if (entry == null) {
            throw new AssertionError("AckedMeansDurable: nothing of ours is at " + result.position());
        }
        return entry;
    }

    private Command commandAt(CommandResult result) {
        return entryAt(result).commands().get(result.position().commandIndex()).command();
    }

    /** Returns the highest log index that any client has observed. */
    long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /** Checks that a linearizable read returned the correct state at or above {@code floor}, the index observed before the read started. */
    void checkRead(SimNode node, long floor, StateImage image) {
        reads++;
        if (image.logIndex() < floor) {
            throw new AssertionError("Linearizable: a read at " + node.id() + " saw index " + image.logIndex()
                    + ", but " + floor + " was known before it began");
        }
        long digest = image.logIndex() == 0 ? 0 : digests.get((int) image.logIndex() - 1);
        // A view from before the corruption may be returned after it.
        if (image.logIndex() > 0
                && digest != image.digest()
                && digest != cluster.corruption().uncorruptedDigest(node, image)) {
            throw new AssertionError("Linearizable: a read at " + node.id() + " saw another state");
        }
        sawIndex(image.logIndex());
    }

    private void sawIndex(long index) {
        if (index > acknowledgedIndex) {
            acknowledgedIndex = index;
            knownAtNanos.put(cluster.world().nowNanos(), index);
        }
    }

    /**
     * Checks the staleness that a node would report for a local read: its state must include everything that clients had observed that long
     * ago.
     */
    void checkLocalRead(SimNode node) {
        OptionalLong ageMillis = node.ageMillis();
        if (ageMillis.isEmpty()) {
            return;
        }
        long sinceNanos = cluster.world().nowNanos() - ageMillis.getAsLong() * SimWorld.MILLI;
        Map.Entry<Long, Long> known = knownAtNanos.lowerEntry(sinceNanos);
        long has = node.views().current().image().logIndex();
        if (known != null && has < known.getValue()) {
            throw new AssertionError("LabelledReads: " + node.id() + " has index " + has + " and says that it is "
                    + ageMillis.getAsLong() + " ms old, but " + known.getValue() + " was known "
                    + (cluster.world().nowNanos() - known.getKey()) / SimWorld.MILLI + " ms ago");
        }
    }

    /** Records that a renewal has reached a node. */
    void renewalReached(SimNode node, long leaseId) {
        leases.renewalReached(node, leaseId);
    }

    /** Records that a client keeps renewing a lease from the given time on. */
    void onRenewingStarted(long leaseId, long nanos) {
        leases.setRenewingSince(leaseId, nanos);
    }

    /** Records that a client has stopped renewing a lease. */
    void onRenewingStopped(long leaseId) {
        leases.setRenewingSince(leaseId, SimLease.NEVER);
    }

    /**
     * Checks the final state, after faults and clients have been stopped for a while: all nodes have caught up and all leases have expired.
     */
    void checkEnd() {
        SimNode leader = cluster.leader().orElseThrow(() -> new AssertionError("HealsAlone: nobody leads"));
        for (SimNode node : cluster.allNodes().stream().filter(SimNode::isUp).toList()) {
            StateImage image = node.views().current().image();
            if (image.logIndex() < log.size() - 2) {
                throw new AssertionError(
                        "HealsAlone: " + node.id() + " is at " + image.logIndex() + " of " + log.size());
            }
            if (cluster.corruption().isCorrupt(node)) {
                if (node.isTrusted()) {
                    throw new AssertionError("DivergenceIsFound: " + node.id() + " is trusted to the end");
                }
            } else if (image.logIndex() - node.verifier().verifiedIndex() > 3L * SimNode.COMPARE_EVERY) {
                throw new AssertionError("AgreementGoesOn: " + node.id() + " was found right at "
                        + node.verifier().verifiedIndex() + " last, and is at " + image.logIndex());
            }
            if (!image.leases().isEmpty() || image.instances() != 0) {
                throw new AssertionError("EventualExpiry: still there at " + node.id() + " in term "
                        + leader.raft().term() + ", at " + image.timeMillis() + ": "
                        + image.leases().values());
            }
        }
    }

    SimLockChecker locks() {
        return locks;
    }

    SimLeaseChecker leases() {
        return leases;
    }

    @Override
    public String toString() {
        return log.size() + " entries, digest " + digests.get(digests.size() - 1) + ", "
                + cluster.leadership().terms() + " terms, " + acknowledged + " acknowledged, " + reads + " reads, "
                + leases + ", " + locks;
    }
}
