package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.LockAndKeyValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.ResumeLocks;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API operations on sessions and locks. They fail like those of {@link RegistrationOperations} and {@link DiscoveryOperations}, and a
 * session is renewed like any other lease. Thread-safe and non-blocking.
 */
public final class LockOperations {
    /** The position of a write, and the id of the session that it opened. */
    public record OpenedSession(CommandPosition position, long sessionId) {}

    /** The position of a request for a lock, and the fencing token, which is 0 if the session does not hold the lock. */
    public record Acquisition(CommandPosition position, long token) {}

    /** The holder of a lock, if any, and the view from which it was read. */
    public record LockResult(AuthorizedReadView from, Optional<LockClaim> holder) {}

    private final String clusterId;
    private final ApiCommandSubmitter submissions;
    private final BlockingReader reads;

    public LockOperations(String clusterId, ApiCommandSubmitter submissions, BlockingReader reads) {
        this.clusterId = clusterId;
        this.submissions = submissions;
        this.reads = reads;
    }

    public CompletableFuture<OpenedSession> openSession(
            ApiCaller caller, @Nullable RequestId request, SessionSpec spec) {
        return submit(caller, WritePriority.REGISTRATION, request, new OpenSession(LockAndKeyValidator.session(spec)))
                .thenApply(result -> new OpenedSession(result.position(), RegistrationOperations.leaseId(result)));
    }

    public CompletableFuture<CommandPosition> closeSession(
            ApiCaller caller, @Nullable RequestId request, String namespace, long sessionId, long ifEtag) {
        CloseSession command = new CloseSession(
                InstanceValidator.namespace("namespace", namespace), LockAndKeyValidator.sessionId(sessionId), ifEtag);
        return submit(caller, WritePriority.LEAVE, request, command).thenApply(CommandResult::position);
    }

    /**
     * Requests a lock. Unless {@code wait} is zero, the session joins the lock's queue, and stays there after the wait.
     *
     * @param cancelled completes if the caller has gone, which ends the wait
     */
    public CompletableFuture<Acquisition> acquire(
            ApiCaller caller,
            @Nullable RequestId request,
            QualifiedName name,
            long sessionId,
            String value,
            Duration wait,
            CompletionStage<?> cancelled) {
        long startNanos = reads.nowNanos();
        QualifiedName lock = LockAndKeyValidator.name("name", name);
        AcquireLock command = new AcquireLock(
                lock, LockAndKeyValidator.sessionId(sessionId), LockAndKeyValidator.lockValue(value), !wait.isZero());
        return submit(caller, WritePriority.REGISTRATION, request, command).thenCompose(result -> {
            long token = RegistrationOperations.updated(result).modifiedRevision();
            if (token != 0 || wait.isZero()) {
                return CompletableFuture.completedFuture(new Acquisition(result.position(), token));
            }
            BlockingReader.Wait granted = new BlockingReader.Wait(
                    ChangeTopic.lockWaiter(lock, sessionId),
                    view -> !view.locks().isWaiting(lock, sessionId),
                    caller.timeoutAtMost(wait),
                    cancelled);
            return reads.awaitChangeAfter(caller, result.position(), granted, startNanos)
                    .exceptionally(failure -> {
                        // The original error would report that the request was not applied.
                        throw new IndeterminateOutcomeException(
                                "the session has joined the lock's queue, but this node cannot wait for the lock");
                    })
                    .thenApply(view -> new Acquisition(
                            result.position(),
                            view.map(found -> token(found.locks(), command, result.position()))
                                    .orElse(0L)));
        });
    }

    /** Releases a lock, or leaves its queue. */
    public CompletableFuture<CommandPosition> release(
            ApiCaller caller, @Nullable RequestId request, QualifiedName name, long sessionId) {
        ReleaseLock command =
                new ReleaseLock(LockAndKeyValidator.name("name", name), LockAndKeyValidator.sessionId(sessionId));
        return submit(caller, WritePriority.LEAVE, request, command).thenApply(CommandResult::position);
    }

    /** The result of {@link #resume}. It is unchanged if locks were not suspended for any reason that the request names. */
    public record Resumption(CommandPosition position, boolean unchanged) {}

    /** Lets a restored cluster grant locks early. */
    public CompletableFuture<Resumption> resume(
            ApiCaller caller, @Nullable RequestId request, boolean skipWait, boolean skipRemotes, String reclaim) {
        String namespace = reclaim.isEmpty() ? "" : InstanceValidator.namespace("reclaim_namespace", reclaim);
        ResumeLocks command = new ResumeLocks(skipWait, skipRemotes, namespace);
        Function<Boolean, CompletableFuture<Resumption>> submit = unchanged -> submissions
                .submit(caller, ApiRequestKind.OVERRULE, WritePriority.LEAVE, request, command)
                .thenApply(result -> new Resumption(result.position(), unchanged));
        if (!skipWait && !skipRemotes && namespace.isEmpty()) {
            return submit.apply(true);
        }
        return reads.view(caller, command.requiredPermission(), ReadConsistencyParameters.LINEARIZABLE, null)
                .thenCompose(from -> {
                    var fence = from.view().locks().fence();
                    if (!namespace.isEmpty() && !fence.movedNamespaces().contains(namespace)) {
                        throw new FieldValidationException(
                                "reclaim_namespace", namespace, "a namespace that is suspended");
                    }
                    return submit.apply(namespace.isEmpty()
                            && !(skipWait && fence.untilMillis() != 0)
                            && !(skipRemotes && !fence.unconfirmedRemotes().isEmpty()));
                });
    }

    /** Returns the holder of a lock. */
    public CompletableFuture<LockResult> holder(ApiCaller caller, QualifiedName name, ReadConsistencyParameters read) {
        return holder(caller, LockAndKeyValidator.name("name", name), read, null);
    }

    /** Returns the holder of a lock once its revision differs from {@code knownRevision}, which is 0 for a free lock, or after the wait. */
    public CompletableFuture<LockResult> watch(
            ApiCaller caller, QualifiedName name, long knownRevision, Duration wait, CompletionStage<?> cancelled) {
        QualifiedName lock = LockAndKeyValidator.name("name", name);
        Predicate<CatalogView> isChanged = view ->
                view.locks().findHolder(lock).map(LockClaim::modifiedRevision).orElse(0L) != knownRevision;
        return holder(
                caller,
                lock,
                ReadConsistencyParameters.LINEARIZABLE,
                new BlockingReader.Wait(
                        ChangeTopic.lockHolder(lock), isChanged, caller.timeoutAtMost(wait), cancelled));
    }

    /** Returns a page of the holders of the locks with a prefix that the caller may use. */
    public CompletableFuture<ResultPage<LockClaim>> locks(
            ApiCaller caller, QualifiedName names, long pageSize, String pageToken, ReadConsistencyParameters read) {
        QualifiedName prefix = LockAndKeyValidator.prefix("prefix", names);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofPrefix("locks", clusterId, prefix);
        QualifiedName after =
                pageToken.isEmpty() ? null : new QualifiedName(prefix.namespace(), tokens.decode(pageToken));
        return view(caller, prefix.namespace(), read, null).thenApply(from -> {
            LockImage locks = from.view().locks();
            Optional<LockClaim> first = after == null
                    ? locks.findFirst(prefix).or(() -> locks.findFirstAfter(prefix))
                    : locks.findFirstAfter(after);
            Stream<LockClaim> holders = Stream.iterate(
                            first,
                            Optional::isPresent,
                            holder -> holder.flatMap(claim -> locks.findFirstAfter(claim.lock())))
                    .map(Optional::orElseThrow)
                    .takeWhile(claim -> claim.lock().startsWith(prefix))
                    .filter(claim -> claim.isGranted() && mayUse(from, claim.lock()));
            return ResultPage.of(
                    from,
                    holders,
                    size,
                    claim -> true,
                    claim -> tokens.after(claim.lock().name()));
        });
    }

    /** Returns a page of the sessions with a name prefix that the caller may use. An {@code id} other than 0 selects one of them. */
    public CompletableFuture<ResultPage<LockSession>> sessions(
            ApiCaller caller,
            QualifiedName names,
            long id,
            long pageSize,
            String pageToken,
            ReadConsistencyParameters read) {
        QualifiedName prefix = LockAndKeyValidator.prefix("prefix", names);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofPrefix("sessions", clusterId, prefix);
        long after = pageToken.isEmpty() ? 0 : tokens.number(tokens.decode(pageToken));
        return view(caller, prefix.namespace(), read, null).thenApply(from -> {
            Stream<LockSession> sessions = from.view()
                    .locks()
                    .openSessionsAfter(after)
                    .filter(session -> (id == 0 || session.id() == id)
                            && session.spec().name().startsWith(prefix)
                            && mayUse(from, session.spec().name()));
            return ResultPage.of(
                    from, sessions, size, session -> true, session -> tokens.after(Long.toString(session.id())));
        });
    }

    /** Returns a view to a caller that may use any lock of a namespace. Results must be filtered with {@link #mayUse}. */
    public CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, String namespace, ReadConsistencyParameters read, BlockingReader.@Nullable Wait wait) {
        return reads.view(caller, RequiredPermission.of(AccessVerb.LOCK, AccessScope.ofList(namespace)), read, wait);
    }

    /** Returns true if a session exists in this node's state, which may be stale. For internal callers: checks no permission. */
    public boolean isOpenLocally(long sessionId) {
        return reads.localView().locks().sessions().containsKey(sessionId);
    }

    /** Returns true if the caller of a view may use the lock or session with the given name. */
    public static boolean mayUse(AuthorizedReadView from, QualifiedName name) {
        return from.permissions().allows(RequiredPermission.onName(AccessVerb.LOCK, name));
    }

    private CompletableFuture<LockResult> holder(
            ApiCaller caller, QualifiedName lock, ReadConsistencyParameters read, BlockingReader.@Nullable Wait wait) {
        return reads.view(caller, RequiredPermission.onName(AccessVerb.LOCK, lock), read, wait)
                .thenApply(from -> new LockResult(from, from.view().locks().findHolder(lock)));
    }

    /** Returns the token of a session that has waited, or 0 if it does not hold the lock. Throws if the session has ended meanwhile. */
    private static long token(LockImage locks, AcquireLock command, CommandPosition position) {
        if (locks.findSession(command.lock().namespace(), command.sessionId()).isEmpty()) {
            throw new CommandRejectedException(position, RejectionReason.SESSION_NOT_FOUND, command.sessionId());
        }
        return locks.findHolder(command.lock())
                .filter(holder -> holder.sessionId() == command.sessionId())
                .map(LockClaim::token)
                .orElse(0L);
    }

    private CompletableFuture<CommandResult> submit(
            ApiCaller caller, WritePriority priority, @Nullable RequestId request, Command command) {
        return submissions.submit(caller, ApiRequestKind.LOCK, priority, request, command);
    }
}
