package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.state.GrantTable;
import io.serviceregistry.node.core.catalog.state.CommandExecution;
import io.serviceregistry.node.core.catalog.state.HistoryTable;
import io.serviceregistry.node.core.catalog.state.InstanceCatalog;
import io.serviceregistry.node.core.catalog.state.OverrideTable;
import io.serviceregistry.node.core.catalog.state.SelfPreservation;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.IdempotencyTable;
import io.serviceregistry.node.core.lease.state.LeaseTable;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine. It applies log entries and returns results and changes, identically on every node.
 *
 * <p>Confined to the apply thread. {@link #apply} applies or rejects every command. An exception from this class means that an invariant is
 * broken, and the node stops.
 *
 * <p>Registry time advances only in {@link #beginEntry}. It never decreases, and one entry advances it by at most one second, which limits
 * the effect of a faulty proposer.
 */
public final class RegistryState implements ReplicatedState {
    /** Maximum amount by which one log entry advances registry time. */
    public static final long MAX_TIME_STEP_MILLIS = 1_000;

    private static final int SCALARS = 11;
    private static final int FEATURE_LEVEL = 12;

    private final InstanceCatalog catalog;
    private final LeaseTable leases;
    private final OverrideTable overrides;
    private final SelfPreservation preservation;
    private final IdempotencyTable requests;
    private final GrantTable grants;
    private final HistoryTable history;
    private long term;
    private long logIndex;
    private long revision;
    private long timeMillis;
    private long graceUntilMillis;
    private long startedTerm;
    private long requestCutoffMillis;
    private ClusterSettings settings;
    private DigestComparison comparison;
    private int featureLevel;
    private int commandIndex;
    private long wallMillis;

    /** Creates a state machine that continues from the given state image. */
    public RegistryState(StateImage image) {
        StateImage.Scalars scalars = image.scalars();
        catalog = new InstanceCatalog(image.services());
        leases = new LeaseTable(scalars.nextLeaseId(), scalars.bootstrapId(), image.leases(), image.replacedLeases());
        overrides = new OverrideTable(image.overrides());
        preservation =
                new SelfPreservation(image.expiries(), image.preserved(), catalog.liveness(), scalars.timeMillis());
        requests = new IdempotencyTable(image.clients(), image.requests());
        grants = new GrantTable(image.access());
        history = new HistoryTable(image.history());
        term = scalars.term();
        logIndex = scalars.logIndex();
        revision = scalars.revision();
        timeMillis = scalars.timeMillis();
        graceUntilMillis = scalars.graceUntilMillis();
        startedTerm = scalars.startedTerm();
        requestCutoffMillis = scalars.requestCutoffMillis();
        settings = scalars.settings();
        comparison = image.comparison();
        featureLevel = scalars.featureLevel();
    }

    /** Starts a log entry: advances registry time, ages recent lease expiries, and discards old request outcomes. */
    @Override
    public void beginEntry(LogEntryHeader entry) {
        skipTo(entry.term(), entry.logIndex());
        commandIndex = 0;
        wallMillis = entry.wallMillis();
        if (entry.proposerTerm() == entry.term()) {
            long bounded = Math.min(entry.timeMillis(), timeMillis + MAX_TIME_STEP_MILLIS);
            timeMillis = Math.max(timeMillis, bounded);
        }
        preservation.age(timeMillis);
        advanceRequestCutoff();
        requests.evictOld(timeMillis, settings.requestWindowMillis());
    }

    @Override
    public void skipTo(long newTerm, long newLogIndex) {
        term = newTerm;
        logIndex = newLogIndex;
    }

    @Override
    public ApplyResult apply(LoggedCommand command) {
        CommandPosition here = new CommandPosition(revision, logIndex, commandIndex++, timeMillis);
        int requiredLevel = command.command().requiredLevel();
        if (requiredLevel > featureLevel) {
            // A valid log never contains such a command, because the receiving node waits until the level was raised.
            // The outcome is not stored for deduplication, because an older version could not read it from a snapshot.
            return rejected(here, RejectionReason.FEATURE_LEVEL_TOO_LOW, requiredLevel);
        }
        RequestId request = command.request();
        RejectionReason rejection = grants.authorize(command);
        if (rejection != null) {
            // Authorization precedes deduplication: a caller that lost access must not receive a stored outcome.
            return rejected(here, rejection, request != null && requests.find(request) != null ? 1 : 0);
        }
        if (request == null) {
            return execute(command, here);
        }
        CompletedRequest stored = requests.find(request);
        long fingerprint = fingerprint(command, featureLevel);
        if (stored != null) {
            // The first attempt may have been applied before the feature level was raised.
            return stored.fingerprint() == fingerprint
                            || stored.fingerprint() == fingerprint(command, FeatureLevel.FIRST)
                    ? new ApplyResult(stored.result(), null)
                    : rejected(here, RejectionReason.REQUEST_ID_REUSED, 0);
        }
        requests.evictAcknowledged(request, timeMillis, settings.requestWindowMillis());
        if (requests.isAcknowledged(request) || isTooOld(request)) {
            return rejected(here, RejectionReason.REQUEST_TOO_OLD, 0);
        }
        if (requests.isFullFor(request, settings.maxStoredRequests())) {
            return rejected(here, RejectionReason.TOO_MANY_REQUESTS_REMEMBERED, settings.maxStoredRequests());
        }
        if (isPastDeadline(command)) {
            return rejected(here, RejectionReason.DEADLINE_PASSED, command.notAfterMillis());
        }
        ApplyResult applied = execute(command, here);
        requests.store(request, fingerprint, applied.result(), settings.requestWindowMillis());
        return applied;
    }

    private static long fingerprint(LoggedCommand logged, int level) {
        return new Fingerprint(0).add(logged.command().asAppliedAt(level)).value();
    }

    private ApplyResult execute(LoggedCommand command, CommandPosition here) {
        if (isPastDeadline(command)) {
            return rejected(here, RejectionReason.DEADLINE_PASSED, command.notAfterMillis());
        }
        CommandExecution execution = new CommandExecution(
                catalog,
                leases,
                overrides,
                preservation,
                grants,
                settings,
                graceUntilMillis,
                startedTerm,
                comparison,
                featureLevel,
                here,
                term);
        CommandOutcome outcome = command.command().asAppliedAt(featureLevel).accept(execution);
        settings = execution.settings();
        advanceRequestCutoff();
        graceUntilMillis = execution.graceUntilMillis();
        startedTerm = execution.startedTerm();
        comparison = execution.comparison();
        featureLevel = execution.featureLevel();
        ChangeSet changes = execution.changes();
        if (changes != null) {
            revision = changes.revision();
            if (featureLevel >= FeatureLevel.ACCESS_CONTROL) {
                history.append(changes, GrantTable.callerOf(command), wallMillis);
            }
        }
        CommandPosition after = new CommandPosition(revision, here.logIndex(), here.commandIndex(), here.timeMillis());
        return new ApplyResult(new CommandResult(after, outcome), changes);
    }

    /**
     * Returns an immutable copy of the current state, in constant time. A copy used for restoring must be taken between log entries,
     * because it does not include the position within an entry.
     */
    @Override
    public StateImage image() {
        StateImage.Scalars scalars = new StateImage.Scalars(
                term,
                logIndex,
                revision,
                timeMillis,
                leases.nextId(),
                graceUntilMillis,
                startedTerm,
                requestCutoffMillis,
                settings,
                featureLevel,
                leases.bootstrapId());
        return new StateImage(
                scalars,
                catalog.services(),
                catalog.size(),
                leases.leases(),
                leases.replaced(),
                overrides.map(),
                preservation.expiries(),
                preservation.preserved(),
                requests.clients(),
                requests.requests(),
                comparison,
                grants.access(),
                history.records(),
                digest());
    }

    /** Returns the digest of all replicated fields except the log position, at which digests are compared. */
    public long digest() {
        long scalars = new Fingerprint(SCALARS)
                .add(revision)
                .add(timeMillis)
                .add(leases.nextId())
                .add(graceUntilMillis)
                .add(startedTerm)
                .add(requestCutoffMillis)
                .add(settings)
                .add(comparison)
                .value();
        return scalars
                + featureLevelDigest()
                + catalog.sum()
                + leases.sum()
                + overrides.sum()
                + preservation.sum()
                + requests.sum()
                + grants.sum()
                + history.sum();
    }

    /**
     * Returns the feature level's contribution to the state digest. It is 0 at the first level, to match versions without feature levels.
     */
    private long featureLevelDigest() {
        return featureLevel == FeatureLevel.FIRST
                ? 0
                : new Fingerprint(FEATURE_LEVEL).add(featureLevel).value();
    }

    /**
     * Advances the time up to which requests are rejected as too old. It is stored rather than computed from the deduplication window, so
     * that a request discarded under a short window is still rejected after the window grows.
     */
    private void advanceRequestCutoff() {
        requestCutoffMillis = Math.max(requestCutoffMillis, timeMillis - settings.requestWindowMillis());
    }

    private boolean isPastDeadline(LoggedCommand command) {
        return command.notAfterMillis() != LoggedCommand.NO_LIMIT && timeMillis > command.notAfterMillis();
    }

    /**
     * Returns true as soon as a request's outcome may have been discarded, because a retry is then indistinguishable from a new request.
     */
    private boolean isTooOld(RequestId request) {
        return request.issuedAtMillis() != RequestId.ISSUED_UNKNOWN && request.issuedAtMillis() <= requestCutoffMillis;
    }

    private static ApplyResult rejected(CommandPosition here, RejectionReason reason, long detail) {
        return new ApplyResult(new CommandResult(here, new CommandOutcome.Rejected(reason, detail)), null);
    }

    /**
     * The result of applying a command, and the changes that it made.
     *
     * @param changes null if the command changed nothing, and for a deduplicated retry
     */
    public record ApplyResult(
            CommandResult result, @Nullable ChangeSet changes) {}
}
