package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries to a list of domains. Every command passes the same steps in the same order: feature level check, authorization,
 * deduplication, deadline check, and its handler. All its change events share the next revision; a command without events does not advance
 * the revision.
 *
 * <p>Registry time advances only in {@link #beginEntry}. It never decreases, and one entry advances it by at most one second, which limits
 * the effect of a faulty proposer.
 */
public final class StateMachineKernel {
    /** Maximum amount by which one log entry advances registry time. */
    public static final long MAX_TIME_STEP_MILLIS = 1_000;

    /** Decides whether the caller of a command may run it. */
    public interface Authorizer {
        /** Returns the reason to reject the command's caller, or null if the caller is authorized. */
        @Nullable
        RejectionReason authorize(LoggedCommand command);
    }

    private final ApplyContext context;
    private final IdempotencyTable requests;
    private final Authorizer authorizer;
    private final Domain[] domains;
    private final CommandHandlers handlers = new CommandHandlers();
    private int commandIndex;

    public StateMachineKernel(
            ApplyContext context, IdempotencyTable requests, Authorizer authorizer, Domain... domains) {
        this.context = context;
        this.requests = requests;
        this.authorizer = authorizer;
        this.domains = domains.clone();
        handlers.addAlwaysDone(Barrier.class, barrier -> {});
        handlers.addAlwaysDone(EndDue.class, this::removeExpired);
        for (Domain domain : domains) {
            domain.registerHandlers(handlers);
        }
    }

    /** Starts a log entry: advances registry time, notifies the domains, and discards old request outcomes. */
    public void beginEntry(LogEntryHeader entry) {
        skipTo(entry.term(), entry.logIndex());
        commandIndex = 0;
        context.wallMillis = entry.wallMillis();
        if (entry.proposerTerm() == entry.term()) {
            long bounded = Math.min(entry.timeMillis(), context.timeMillis + MAX_TIME_STEP_MILLIS);
            context.timeMillis = Math.max(context.timeMillis, bounded);
        }
        for (Domain domain : domains) {
            domain.onEntry();
        }
        advanceRequestCutoff();
        requests.evictOld(context.timeMillis, context.settings().requestWindowMillis());
    }

    /** Sets the log position. */
    public void skipTo(long term, long logIndex) {
        context.term = term;
        context.logIndex = logIndex;
    }

    /** Applies or rejects the next command of the current entry, and adds its change events to {@code changes}, which must be empty. */
    public CommandResult apply(LoggedCommand command, List<Change> changes) {
        int index = commandIndex++;
        int requiredLevel = command.command().requiredLevel();
        if (requiredLevel > context.featureLevel()) {
            // A valid log never contains such a command, because the receiving node waits until the level was raised.
            // The outcome is not stored for deduplication, because an older version could not read it from a snapshot.
            return rejected(index, RejectionReason.FEATURE_LEVEL_TOO_LOW, requiredLevel);
        }
        RequestId request = command.request();
        RejectionReason rejection = authorizer.authorize(command);
        if (rejection != null) {
            // Authorization precedes deduplication: a caller that lost access must not receive a stored outcome.
            return rejected(index, rejection, request != null && requests.find(request) != null ? 1 : 0);
        }
        long fingerprint = request == null ? 0 : fingerprint(command, context.featureLevel());
        CommandResult duplicate = request == null ? null : deduplicate(command, request, fingerprint, index);
        if (duplicate != null) {
            return duplicate;
        }
        if (command.notAfterMillis() != LoggedCommand.NO_LIMIT && context.timeMillis > command.notAfterMillis()) {
            return rejected(index, RejectionReason.DEADLINE_PASSED, command.notAfterMillis());
        }
        context.author = command.author();
        context.address = command.address();
        context.clientId = request == null ? "" : request.clientId();
        CommandOutcome outcome = handlers.apply(command.command().asAppliedAt(context.featureLevel()));
        context.clientId = "";
        advanceRequestCutoff(); // the command may have shortened the deduplication window
        for (Domain domain : domains) {
            domain.collectChanges(command, changes);
        }
        if (!changes.isEmpty()) {
            context.revision++;
        }
        CommandResult result = result(index, outcome);
        if (request != null) {
            requests.store(request, fingerprint, result, context.settings().requestWindowMillis());
        }
        return result;
    }

    /** Returns the stored result of a retry, a rejection if the request cannot be deduplicated, or null if it is new and can be stored. */
    private @Nullable CommandResult deduplicate(LoggedCommand command, RequestId request, long fingerprint, int index) {
        CompletedRequest stored = requests.find(request);
        if (stored != null) {
            // The first attempt may have been applied before the feature level was raised.
            return stored.fingerprint() == fingerprint
                            || stored.fingerprint() == fingerprint(command, FeatureLevel.FIRST)
                    ? stored.result()
                    : rejected(index, RejectionReason.REQUEST_ID_REUSED, 0);
        }
        ClusterSettings settings = context.settings();
        requests.evictAcknowledged(request, context.timeMillis, settings.requestWindowMillis());
        if (requests.isAcknowledged(request) || isTooOld(request)) {
            return rejected(index, RejectionReason.REQUEST_TOO_OLD, 0);
        }
        long limit = settings.maxStoredRequests();
        if (context.maxDataBytes() > 0) {
            limit = Math.min(
                    limit, requests.capacityFor(request, command.command().isRemoval(), context.maxDataBytes()));
        }
        return requests.isFullFor(request, limit)
                ? rejected(index, RejectionReason.TOO_MANY_REQUESTS_REMEMBERED, limit)
                : null;
    }

    private static long fingerprint(LoggedCommand logged, int level) {
        return new Fingerprint(0)
                .add(logged.command().asAppliedAt(level).asRequested())
                .value();
    }

    private void removeExpired(EndDue command) {
        if (command.proposerTerm() == context.term) {
            for (Domain domain : domains) {
                domain.removeExpired();
            }
        }
    }

    /** Returns the digest of all replicated fields except the log position, at which digests are compared. */
    public long digest() {
        long digest = requests.sum();
        for (Domain domain : domains) {
            digest += domain.digest();
        }
        return digest;
    }

    /**
     * Advances the time up to which requests are rejected as too old. It is stored rather than computed from the deduplication window, so
     * that a request discarded under a short window is still rejected after the window grows.
     */
    private void advanceRequestCutoff() {
        context.requestCutoffMillis = Math.max(
                context.requestCutoffMillis,
                context.timeMillis - context.settings().requestWindowMillis());
    }

    /**
     * Returns true as soon as a request's outcome may have been discarded, because a retry is then indistinguishable from a new request.
     */
    private boolean isTooOld(RequestId request) {
        return request.issuedAtMillis() != RequestId.ISSUED_UNKNOWN
                && request.issuedAtMillis() <= context.requestCutoffMillis;
    }

    private CommandResult rejected(int index, RejectionReason reason, long detail) {
        return result(index, new CommandOutcome.Rejected(reason, detail));
    }

    private CommandResult result(int index, CommandOutcome outcome) {
        return new CommandResult(
                new CommandPosition(context.revision, context.logIndex, index, context.timeMillis), outcome);
    }
}
