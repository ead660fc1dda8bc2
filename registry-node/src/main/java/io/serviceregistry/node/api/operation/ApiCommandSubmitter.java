package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.view.UsageRanking;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.lock.SessionCommand;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Submits the commands of API operations to the Raft log, after admitting them and adding a request id and a deadline. Thread-safe. */
public final class ApiCommandSubmitter {
    /**
     * Added to the request timeout to get a command's deadline in registry time. Covers the lag of this node's view behind the leader,
     * whose time decides.
     */
    static final Duration NOT_AFTER_SLACK = Duration.ofSeconds(5);

    private final CommandSubmitter writes;
    private final ViewPublisher views;
    private final RequestIdGenerator requestIds;
    private final AdmissionControl admission;
    private final UsageRanking ranking = new UsageRanking();
    private final AtomicInteger pending = new AtomicInteger();

    public ApiCommandSubmitter(
            CommandSubmitter writes, ViewPublisher views, RequestIdGenerator requestIds, AdmissionControl admission) {
        this.writes = writes;
        this.views = views;
        this.requestIds = requestIds;
        this.admission = admission;
    }

    /**
     * Submits a command.
     *
     * @param request the caller's request id, or null to generate one
     * @return a future that fails with {@link CommandRejectedException} if the state machine rejects the command
     * @throws FeatureLevelRequiredException if a member may not support the command
     */
    CompletableFuture<CommandResult> submit(
            ApiCaller caller, ApiRequestKind action, WritePriority lane, @Nullable RequestId request, Command command) {
        return submit(caller, action, lane, request, command, admission::authorizeInAdvance);
    }

    /** Submits a command once {@code precheck} has completed, which must authorize the request. Its failure fails the request. */
    CompletableFuture<CommandResult> submit(
            ApiCaller caller,
            ApiRequestKind action,
            WritePriority lane,
            @Nullable RequestId request,
            Command command,
            Function<AdmittedRequest, CompletableFuture<?>> precheck) {
        return submitAmended(
                caller,
                action,
                lane,
                request,
                command,
                ticket -> precheck.apply(ticket).thenApply(allowed -> command));
    }

    /** Submits the command that {@code amend} returns in place of the given one, once it has authorized the request. */
    CompletableFuture<CommandResult> submitAmended(
            ApiCaller caller,
            ApiRequestKind action,
            WritePriority lane,
            @Nullable RequestId request,
            Command command,
            Function<AdmittedRequest, CompletableFuture<Command>> amend) {
        if (request != null) {
            InstanceValidator.request("request_id", request);
        }
        AdmittedRequest admitted = admission.admit(caller, action, needs(command));
        // A retry gets the outcome of its first attempt, even if the namespace has moved since.
        AdmittedRequest ticket = admitted.isMisdirected(views.current()) && isCompleted(request, views.current())
                ? admitted.ignoringHomes()
                : admitted;
        int level = featureLevel();
        if (command.requiredLevel() > level) {
            // Checked before the command is logged, because a member that runs an older version would halt on it.
            throw new FeatureLevelRequiredException(command.requiredLevel(), level);
        }
        CompletableFuture<CommandResult> result = amend.apply(ticket)
                .thenCompose(
                        amended -> write(ticket, lane, request, amended, ticket.recordedIdentity(views.current())));
        return admission
                .audit(ticket, () -> AuditRecorder.describe(command))
                .track(
                        failIfRejected(result),
                        done -> OptionalLong.of(done.position().revision()));
    }

    static RequiredPermission[] needs(Command command) {
        List<RequiredPermission> needs = new ArrayList<>(command.additionalPermissions());
        needs.add(0, Objects.requireNonNull(command.requiredPermission()));
        return needs.toArray(RequiredPermission[]::new);
    }

    /** Only apply knows the name of a session, or the grants of a namespace, so their permission is the likely cause if apply rejects an admitted command. */
    private static String describeNeeds(Command command) {
        if (command instanceof DeleteNamespace) {
            return RequiredPermission.MANAGE_GRANTS.toString();
        }
        return command instanceof SessionCommand user && !user.sessionIds().isEmpty()
                ? "LOCK on the name of session " + user.sessionIds().get(0)
                : String.valueOf(command.requiredPermission());
    }

    int featureLevel() {
        return views.current().image().featureLevel();
    }

    int pending() {
        return pending.get();
    }

    private CompletableFuture<CommandResult> write(
            AdmittedRequest ticket,
            WritePriority lane,
            @Nullable RequestId request,
            Command command,
            CallerIdentity caller) {
        Duration timeout = ticket.caller().timeout();
        long notAfterMillis = views.current().image().timeMillis()
                + timeout.plus(NOT_AFTER_SLACK).toMillis();
        RequestId id = request != null ? request : requestIds.next();
        CompletableFuture<CommandResult> written =
                writes.submit(lane, new LoggedCommand(id, notAfterMillis, command, caller), timeout);
        pending.incrementAndGet();
        written = written.whenComplete((result, failure) -> {
            pending.decrementAndGet();
            if (request == null) {
                requestIds.complete(id);
            }
        });
        return written.thenCompose(result -> {
            if (!(result.outcome() instanceof CommandOutcome.Rejected rejected)) {
                return CompletableFuture.completedFuture(result);
            }
            if (rejected.reason() == RejectionReason.WRONG_CLUSTER) {
                return failWithHome(ticket.checkingHomes(), result);
            }
            if (rejected.limit() != ExceededLimit.IMPLIED) {
                throw new CommandRejectedException(result.position(), rejected, largestUsers(ticket, rejected.limit()));
            }
            if (!rejected.reason().isAccessDenied()) {
                return CompletableFuture.completedFuture(result);
            }
            if (caller.equals(ticket.identity())) {
                throw denial(ticket, command, rejected);
            }
            // An omitted name may have the permission: its grant is new, or it covers the name of a session.
            return admission.confirmedView(ticket, timeout).thenCompose(view -> {
                CallerIdentity granted = ticket.recordedIdentity(view, Integer.MAX_VALUE);
                if (granted.equals(caller)) {
                    throw denial(ticket, command, rejected);
                }
                return write(ticket, lane, request, command, granted);
            });
        });
    }

    private static RuntimeException denial(AdmittedRequest ticket, Command command, CommandOutcome.Rejected rejected) {
        if (rejected.detail() != 0) {
            return new IndeterminateOutcomeException(
                    "the permission was revoked after an earlier attempt of this request");
        }
        return rejected.reason() == RejectionReason.UNAUTHENTICATED
                ? AuthorizationException.invalidToken(ticket.identity())
                : AuthorizationException.missingPermission(ticket.identity(), describeNeeds(command));
    }

    /** Names none for an internal write, which has every permission, but whose error may reach the caller that caused it. */
    private String largestUsers(AdmittedRequest ticket, ExceededLimit limit) {
        if (ticket.caller().credentials().equals(RequestCredentials.INTERNAL)) {
            return "";
        }
        CatalogView view = views.current();
        String namespace = ticket.needs().get(0).scope().namespace();
        return ranking.describe(
                view, limit, namespace, ticket.findPermissions(view).orElse(Permissions.NONE));
    }

    /**
     * Fails with the addresses of the home that apply has found, which this node may not have applied yet. Returns the rejection if the
     * namespace has moved back meanwhile.
     */
    private CompletableFuture<CommandResult> failWithHome(AdmittedRequest ticket, CommandResult rejection) {
        return admission
                .confirmedView(ticket, ticket.caller().timeoutAtMost(AdmissionControl.CONFIRM_TIMEOUT))
                .handle((confirmed, failure) -> {
                    ticket.require(views.current());
                    return rejection;
                });
    }

    /** Returns true if a view has the outcome of an earlier attempt of the request. */
    static boolean isCompleted(@Nullable RequestId request, CatalogView view) {
        if (request == null) {
            return false;
        }
        DeduplicationSession client = view.image().clients().get(request.clientId());
        return client != null && client.outcomes().containsKey(request.sequence());
    }

    /** Converts a rejection by the state machine into a {@link CommandRejectedException}. */
    static CompletableFuture<CommandResult> failIfRejected(CompletableFuture<CommandResult> submitted) {
        return submitted.thenApply(result -> {
            if (result.outcome() instanceof CommandOutcome.Rejected rejected) {
                throw new CommandRejectedException(result.position(), rejected.reason(), rejected.detail());
            }
            return result;
        });
    }
}
