package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.EntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.model.ClusterSettings;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;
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

    private final Catalog catalog;
    private final LeaseTable leases;
    private final Overrides overrides;
    private final StormGovernor governor;
    private final RequestTable requests;
    private final Grants grants;
    private final History history;
    private long term;
    private long logIndex;
    private long revision;
    private long timeMillis;
    private long graceUntilMillis;
    private long begunTerm;
    private long forgottenUntilMillis;
    private ClusterSettings settings;
    private Agreement agreement;
    private int featureLevel;
    private int commandIndex;
    private long wallMillis;

    /** Creates a state machine that continues from the given state image. */
    public RegistryState(StateImage image) {
        StateImage.Scalars scalars = image.scalars();
        catalog = new Catalog(image.services());
        leases = new LeaseTable(scalars.nextLeaseId(), scalars.foundingId(), image.leases(), image.replacedLeases());
        overrides = new Overrides(image.overrides());
        governor = new StormGovernor(image.lapses(), image.holds(), catalog.places(), scalars.timeMillis());
        requests = new RequestTable(image.clients(), image.requests());
        grants = new Grants(image.access());
        history = new History(image.history());
        term = scalars.term();
        logIndex = scalars.logIndex();
        revision = scalars.revision();
        timeMillis = scalars.timeMillis();
        graceUntilMillis = scalars.graceUntilMillis();
        begunTerm = scalars.begunTerm();
        forgottenUntilMillis = scalars.forgottenUntilMillis();
        settings = scalars.settings();
        agreement = image.agreement();
        featureLevel = scalars.featureLevel();
    }

    /** Starts a log entry: advances registry time, ages recent lease expiries, and discards old request outcomes. */
    @Override
    public void beginEntry(EntryHeader entry) {
        skipTo(entry.term(), entry.logIndex());
        commandIndex = 0;
        wallMillis = entry.wallMillis();
        if (entry.proposerTerm() == entry.term()) {
            long bounded = Math.min(entry.timeMillis(), timeMillis + MAX_TIME_STEP_MILLIS);
            timeMillis = Math.max(timeMillis, bounded);
        }
        governor.age(timeMillis);
        moveForgottenUntil();
        requests.forgetOld(timeMillis, settings.requestWindowMillis());
    }

    @Override
    public void skipTo(long newTerm, long newLogIndex) {
        term = newTerm;
        logIndex = newLogIndex;
    }

    @Override
    public Applied apply(LoggedCommand command) {
        Position here = new Position(revision, logIndex, commandIndex++, timeMillis);
        int requiredLevel = command.command().requiredLevel();
        if (requiredLevel > featureLevel) {
            // A valid log never contains such a command, because the receiving node waits until the level was raised.
            // The outcome is not stored for deduplication, because an older version could not read it from a snapshot.
            return rejected(here, Rejection.FEATURE_LEVEL_TOO_LOW, requiredLevel);
        }
        RequestId request = command.request();
        Rejection refusal = grants.refuse(command);
        if (refusal != null) {
            // Authorization precedes deduplication: a caller that lost access must not receive a stored outcome.
            return rejected(here, refusal, request != null && requests.find(request) != null ? 1 : 0);
        }
        if (request == null) {
            return execute(command, here);
        }
        RememberedRequest remembered = requests.find(request);
        long fingerprint = fingerprint(command, featureLevel);
        if (remembered != null) {
            // The first attempt may have been applied before the feature level was raised.
            return remembered.fingerprint() == fingerprint
                            || remembered.fingerprint() == fingerprint(command, FeatureLevel.FIRST)
                    ? new Applied(remembered.result(), null)
                    : rejected(here, Rejection.REQUEST_ID_REUSED, 0);
        }
        requests.forgetAnswered(request, timeMillis, settings.requestWindowMillis());
        if (requests.isAnswered(request) || isTooOld(request)) {
            return rejected(here, Rejection.REQUEST_TOO_OLD, 0);
        }
        if (requests.isFullFor(request, settings.maxRememberedRequests())) {
            return rejected(here, Rejection.TOO_MANY_REQUESTS_REMEMBERED, settings.maxRememberedRequests());
        }
        if (isPast(command)) {
            return rejected(here, Rejection.DEADLINE_PASSED, command.notAfterMillis());
        }
        Applied applied = execute(command, here);
        requests.remember(request, fingerprint, applied.result(), settings.requestWindowMillis());
        return applied;
    }

    private static long fingerprint(LoggedCommand logged, int level) {
        return new Fingerprint(0).add(logged.command().asAppliedAt(level)).value();
    }

    private Applied execute(LoggedCommand command, Position here) {
        if (isPast(command)) {
            return rejected(here, Rejection.DEADLINE_PASSED, command.notAfterMillis());
        }
        Execution execution = new Execution(
                catalog,
                leases,
                overrides,
                governor,
                grants,
                settings,
                graceUntilMillis,
                begunTerm,
                agreement,
                featureLevel,
                here,
                term);
        Outcome outcome = command.command().asAppliedAt(featureLevel).accept(execution);
        settings = execution.settings();
        moveForgottenUntil();
        graceUntilMillis = execution.graceUntilMillis();
        begunTerm = execution.begunTerm();
        agreement = execution.agreement();
        featureLevel = execution.featureLevel();
        ChangeSet changes = execution.changes();
        if (changes != null) {
            revision = changes.revision();
            if (featureLevel >= FeatureLevel.RIGHTS) {
                history.keep(changes, Grants.callerOf(command), wallMillis);
            }
        }
        Position after = new Position(revision, here.logIndex(), here.commandIndex(), here.timeMillis());
        return new Applied(new Result(after, outcome), changes);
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
                begunTerm,
                forgottenUntilMillis,
                settings,
                featureLevel,
                leases.foundingId());
        return new StateImage(
                scalars,
                catalog.services(),
                catalog.size(),
                leases.leases(),
                leases.replaced(),
                overrides.map(),
                governor.lapses(),
                governor.holds(),
                requests.clients(),
                requests.requests(),
                agreement,
                grants.access(),
                history.deeds(),
                digest());
    }

    /** Returns the digest of all replicated fields except the log position, at which digests are compared. */
    public long digest() {
        long scalars = new Fingerprint(SCALARS)
                .add(revision)
                .add(timeMillis)
                .add(leases.nextId())
                .add(graceUntilMillis)
                .add(begunTerm)
                .add(forgottenUntilMillis)
                .add(settings)
                .add(agreement)
                .value();
        return scalars
                + raised()
                + catalog.sum()
                + leases.sum()
                + overrides.sum()
                + governor.sum()
                + requests.sum()
                + grants.sum()
                + history.sum();
    }

    /**
     * Returns the feature level's contribution to the state digest. It is 0 at the first level, to match versions without feature levels.
     */
    private long raised() {
        return featureLevel == FeatureLevel.FIRST
                ? 0
                : new Fingerprint(FEATURE_LEVEL).add(featureLevel).value();
    }

    /**
     * Advances the time up to which requests are rejected as too old. It is stored rather than computed from the deduplication window, so
     * that a request discarded under a short window is still rejected after the window grows.
     */
    private void moveForgottenUntil() {
        forgottenUntilMillis = Math.max(forgottenUntilMillis, timeMillis - settings.requestWindowMillis());
    }

    private boolean isPast(LoggedCommand command) {
        return command.notAfterMillis() != LoggedCommand.NO_LIMIT && timeMillis > command.notAfterMillis();
    }

    /**
     * Returns true as soon as a request's outcome may have been discarded, because a retry is then indistinguishable from a new request.
     */
    private boolean isTooOld(RequestId request) {
        return request.issuedAtMillis() != RequestId.ISSUED_UNKNOWN && request.issuedAtMillis() <= forgottenUntilMillis;
    }

    private static Applied rejected(Position here, Rejection reason, long detail) {
        return new Applied(new Result(here, new Outcome.Rejected(reason, detail)), null);
    }

    /**
     * The result of applying a command, and the changes that it made.
     *
     * @param changes null if the command changed nothing, and for a deduplicated retry
     */
    public record Applied(Result result, @Nullable ChangeSet changes) {}
}
