package io.serviceregistry.node.service;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.replication.Writes;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Submits the commands of API operations to the Raft log, after admitting them and adding a request id and a deadline. Thread-safe. */
public final class Submissions {
    /**
     * Added to the request timeout to get a command's deadline in registry time. Covers the lag of this node's view behind the leader,
     * whose time decides.
     */
    static final Duration NOT_AFTER_SLACK = Duration.ofSeconds(5);

    private final Writes writes;
    private final Views views;
    private final RequestIdentity identity;
    private final AdmissionControl admission;
    private final AtomicInteger pending = new AtomicInteger();

    public Submissions(Writes writes, Views views, RequestIdentity identity, AdmissionControl admission) {
        this.writes = writes;
        this.views = views;
        this.identity = identity;
        this.admission = admission;
    }

    /**
     * Submits a command.
     *
     * @param request the caller's validated request id, or null to generate one
     * @return a future that fails with {@link RejectedException} if the state machine rejects the command
     * @throws FeatureLevelTooLowException if a member may not support the command
     */
    CompletableFuture<Result> submit(
            Caller caller, Action action, Lane lane, @Nullable RequestId request, Command command) {
        Pass pass = admission.admit(caller, action, Objects.requireNonNull(command.need()));
        int level = views.current().image().featureLevel();
        if (command.requiredLevel() > level) {
            // Checked before the command is logged, because a member that runs an older version would halt on it.
            throw new FeatureLevelTooLowException(command.requiredLevel(), level);
        }
        CompletableFuture<Result> result = admission
                .judgeBeforeTheLog(pass)
                .thenCompose(allowed -> write(
                        pass, lane, request, command, views.current().image().featureLevel() >= FeatureLevel.RIGHTS));
        return admission
                .audit(pass, () -> Audit.words(command))
                .of(accepted(result), done -> OptionalLong.of(done.position().revision()));
    }

    int pending() {
        return pending.get();
    }

    /** Writes a command. {@code named} is true if the feature level allows the caller's identity in the log entry. */
    private CompletableFuture<Result> write(
            Pass pass, Lane lane, @Nullable RequestId request, Command command, boolean named) {
        Duration budget = pass.caller().budget();
        long notAfterMillis = views.current().image().timeMillis()
                + budget.plus(NOT_AFTER_SLACK).toMillis();
        RequestId id = request != null ? request : identity.begin();
        CompletableFuture<Result> written = writes.submit(
                lane, new LoggedCommand(id, notAfterMillis, command, named ? pass.identity() : null), budget);
        pending.incrementAndGet();
        written = written.whenComplete((result, failure) -> {
            pending.decrementAndGet();
            if (request == null) {
                identity.answered(id);
            }
        });
        return written.thenCompose(result -> {
            if (!(result.outcome() instanceof Outcome.Rejected rejected)
                    || !rejected.reason().isDenial()) {
                return CompletableFuture.completedFuture(result);
            }
            if (rejected.detail() != 0) {
                throw new IndeterminateOutcomeException(
                        "the permission was revoked after an earlier attempt of this request");
            }
            if (!named) {
                return write(pass, lane, request, command, true); // the feature level was raised meanwhile
            }
            throw rejected.reason() == Rejection.UNAUTHENTICATED
                    ? DeniedException.wrongToken(pass.identity())
                    : DeniedException.lacking(pass.identity(), String.valueOf(command.need()));
        });
    }

    /** Converts a rejection by the state machine into a {@link RejectedException}. */
    static CompletableFuture<Result> accepted(CompletableFuture<Result> submitted) {
        return submitted.thenApply(result -> {
            if (result.outcome() instanceof Outcome.Rejected rejected) {
                throw new RejectedException(result.position(), rejected.reason(), rejected.detail());
            }
            return result;
        });
    }
}
