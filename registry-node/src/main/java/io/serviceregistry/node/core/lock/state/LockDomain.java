package io.serviceregistry.node.core.lock.state;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.LeaseDomain;
import io.serviceregistry.node.core.lease.state.LeaseOwnerHandler;
import io.serviceregistry.node.core.lease.state.LeaseTable;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionCommand;
import io.serviceregistry.node.core.lock.SessionHoldings;
import io.serviceregistry.node.core.lock.SessionName;
import io.serviceregistry.node.core.lock.SessionOrigin;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.Growth;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The lock domain: opens and ends sessions, and grants each lock to one session at a time, in the order of their requests.
 *
 * <p>A holder learns of its loss only from a failed renewal, or from its own clock. If another client takes a lock away, the session is
 * therefore <em>revoked</em>: it has ended for all callers, but its claims block its former locks until its lease expires or its opener
 * closes it. The opener is recognized by the client id in its requests, because anyone who may read a lock knows the session id.
 *
 * <p>The domain has its own revision counter, from which fencing tokens are taken. It starts above the cluster's bootstrap id, so
 * tokens also keep rising if the cluster is restored from a backup or rebuilt. Changing a limit requires a new feature level.
 */
public final class LockDomain implements Domain, LeaseOwnerHandler {
    public static final int MAX_SESSIONS = 10_000;

    public static final int MAX_WAITERS = 1_000;

    /** Maximum number of locks of one session, and of its keys below feature level 10. Bounds the work of ending a session. */
    public static final int MAX_PER_SESSION = 100;

    /** Maximum total number of holders and waiters. Bounds their memory to about 60 MB with the longest names and values. */
    public static final int MAX_CLAIMS = 50_000;

    private static final int SESSION = 17;
    private static final int CLAIM = 18;
    private static final int REVISION = 19;
    private static final int FENCE = 27;

    private final ApplyContext context;
    private final LeaseTable leases;
    private final QuotaDomain quotas;
    private final Consumer<ChangeTopic> topics;
    private final FingerprintedMap<Long, LockSession> sessions;
    private final FingerprintedMap<LockClaim.Position, LockClaim> claims;

    /** The claims of each open session, by lock. Derived from {@link #sessions} and {@link #claims}. */
    private final Map<Long, SortedMap<QualifiedName, LockClaim>> claimsBySession = new TreeMap<>();

    private Consumer<LockSession> onSessionEnd = session -> {};
    private LongFunction<Collection<QualifiedName>> keysOfSession = id -> List.of();
    private long revision;
    private LockFence fence;

    public LockDomain(
            ApplyContext context,
            LeaseDomain leases,
            QuotaDomain quotas,
            LockImage image,
            Consumer<ChangeTopic> topics) {
        this.context = context;
        this.leases = leases.table();
        this.quotas = quotas;
        this.topics = topics;
        this.revision = image.revision();
        this.fence = image.fence();
        this.sessions = new FingerprintedMap<>(
                SESSION,
                image.sessions(),
                (session, sign) -> quotas.add(
                        session.spec().name().namespace(),
                        0,
                        sign * session.spec().heapBytes()));
        this.claims = new FingerprintedMap<>(
                CLAIM,
                image.claims(),
                (claim, sign) -> quotas.add(
                        claim.lock().namespace(), 0, sign * LockClaim.heapBytes(claim.lock(), claim.value())));
        image.sessions().keySet().forEach(id -> claimsBySession.put(id, new TreeMap<>()));
        image.claims().values().forEach(claim -> claimsOf(claim.sessionId()).put(claim.lock(), claim));
        leases.registerOwner(SessionName.class, this);
    }

    /** Sets the listener that removes whatever another domain has attached to a session. It runs within the same command. */
    public void onSessionEnd(Consumer<LockSession> listener) {
        onSessionEnd = listener;
    }

    /** Sets the function that returns the sorted keys of a session, which another domain stores. */
    public void findKeysWith(LongFunction<Collection<QualifiedName>> keys) {
        keysOfSession = keys;
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(OpenSession.class, this::open);
        handlers.add(CloseSession.class, this::close);
        handlers.add(
                AcquireLock.class,
                command -> inSession(command.lock().namespace(), command.sessionId(), () -> acquire(command)));
        handlers.add(
                ReleaseLock.class,
                command -> inSession(command.lock().namespace(), command.sessionId(), () -> release(command)));
    }

    /** Returns the permissions on the sessions that a command uses. A session that has ended needs none. */
    public List<RequiredPermission> sessionPermissions(Command command) {
        if (!(command instanceof SessionCommand user)) {
            return List.of();
        }
        return user.sessionIds().stream()
                .flatMap(id -> Stream.ofNullable(sessions.find(id)))
                .map(session -> RequiredPermission.onName(
                        AccessVerb.LOCK, session.spec().name()))
                .toList();
    }

    public LockFence fence() {
        return fence;
    }

    /** Replaces the fence, and grants each lock that it no longer blocks to its first waiter. */
    public void setFence(LockFence next) {
        if (next.equals(fence)) {
            return;
        }
        fence = next;
        QualifiedName previous = null;
        for (LockClaim claim : claims.map().values()) {
            if (!claim.lock().equals(previous)
                    && !claim.isGranted()
                    && !session(claim.sessionId()).revoked()
                    && !fence.blocks(claim.lock().namespace())) {
                advanceRevision();
                grant(claim);
            }
            previous = claim.lock();
        }
    }

    /** Ends all sessions, and so frees all locks. */
    public void closeAllSessions() {
        sessions.map().keySet().forEach(this::endWithLease);
    }

    /** Ends a session as a client other than its holder does, and returns the number of locks that it held or awaited. */
    public int takeAway(LockSession session) {
        int claimed = claimsOf(session.id()).size();
        close(session, isRevocable(session));
        return claimed;
    }

    @Override
    public void onRemoved(Lease lease) {
        end(lease.id());
    }

    @Override
    public boolean isRevoked(Lease lease) {
        return session(lease.id()).revoked();
    }

    public LockImage image() {
        return new LockImage(revision, sessions.map(), claims.map(), fence);
    }

    @Override
    public long digest() {
        long tables =
                revision == 0 ? 0 : new Fingerprint(REVISION).add(revision).value() + sessions.sum() + claims.sum();
        return fence.equals(LockFence.NONE)
                ? tables
                : tables + new Fingerprint(FENCE).add(fence).value();
    }

    private CommandOutcome inSession(String namespace, long sessionId, Supplier<CommandOutcome> handler) {
        return image().findSession(namespace, sessionId).isPresent()
                ? handler.get()
                : new CommandOutcome.Rejected(RejectionReason.SESSION_NOT_FOUND, sessionId);
    }

    private CommandOutcome open(OpenSession command) {
        if (sessions.size() >= MAX_SESSIONS) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_SESSIONS, MAX_SESSIONS);
        }
        SessionSpec spec = command.spec();
        CommandOutcome overQuota = quotas.check(spec.name().namespace(), 0, spec.heapBytes(), Growth.ACTIVITY);
        if (overQuota != null) {
            return overQuota;
        }
        if (context.featureLevel() >= FeatureLevel.REPEATABLE_RECOVERY) {
            fence = fence.withSession(spec);
        }
        Lease lease = leases.grant(new SessionName(spec.name()), spec.ttlMillis(), context.timeMillis());
        boolean identified = context.featureLevel() >= FeatureLevel.REVOKED_SESSIONS
                && !context.clientId().startsWith(RequestId.ASSIGNED_PREFIX);
        String opener = identified ? context.clientId() : "";
        SessionOrigin origin = context.featureLevel() >= FeatureLevel.SESSION_ORIGINS
                ? new SessionOrigin(context.author(), context.address(), context.wallMillis())
                : SessionOrigin.UNKNOWN;
        sessions.put(lease.id(), new LockSession(lease.id(), spec, advanceRevision(), opener, false, origin));
        claimsBySession.put(lease.id(), new TreeMap<>());
        topics.accept(ChangeTopic.sessions(spec.name().namespace()));
        return new CommandOutcome.Registered(lease.id());
    }

    private CommandOutcome close(CloseSession command) {
        LockSession session = sessions.find(command.sessionId());
        if (session == null
                || !session.spec().name().namespace().equals(command.namespace())
                || (session.revoked() && isTakenAway(session))) {
            return new CommandOutcome.Rejected(RejectionReason.SESSION_NOT_FOUND, command.sessionId());
        }
        if (command.ifEtag() != 0
                && command.ifEtag() != holdingsOf(session.id()).etag()) {
            return CommandOutcome.STALE_ETAG;
        }
        return close(session, isTakenAway(session));
    }

    private SessionHoldings holdingsOf(long sessionId) {
        return new SessionHoldings(claimsOf(sessionId).values(), keysOfSession.apply(sessionId));
    }

    private CommandOutcome close(LockSession session, boolean takenAway) {
        if (takenAway && claimsOf(session.id()).values().stream().anyMatch(LockClaim::isGranted)) {
            return revoke(session);
        }
        endWithLease(session.id());
        return CommandOutcome.DONE;
    }

    /** Returns true if the current command is not known to come from the session's holder. */
    private boolean isTakenAway(LockSession session) {
        return isRevocable(session) && !session.opener().equals(context.clientId());
    }

    /** Consul's sessions have a lock delay instead. */
    private boolean isRevocable(LockSession session) {
        return context.featureLevel() >= FeatureLevel.REVOKED_SESSIONS
                && session.spec().attributes().isEmpty()
                && session.spec().ttlMillis() != Lease.NO_TTL;
    }

    private CommandOutcome revoke(LockSession session) {
        advanceRevision();
        for (LockClaim claim : List.copyOf(claimsOf(session.id()).values())) {
            if (claim.isGranted()) {
                put(new LockClaim(claim.position(), claim.sessionId(), claim.value(), 0, revision, 0));
                topics.accept(ChangeTopic.lockHolder(claim.lock()));
            } else {
                remove(claim);
            }
        }
        sessions.put(session.id(), session.asRevoked());
        reportEnd(session);
        return CommandOutcome.DONE;
    }

    private void endWithLease(long sessionId) {
        end(sessionId);
        leases.remove(sessionId);
    }

    private void end(long sessionId) {
        LockSession session = session(sessionId);
        advanceRevision();
        List.copyOf(claimsOf(sessionId).values()).forEach(this::remove);
        claimsBySession.remove(sessionId);
        sessions.remove(sessionId);
        if (!session.revoked()) {
            reportEnd(session);
        }
    }

    private void reportEnd(LockSession session) {
        topics.accept(ChangeTopic.sessions(session.spec().name().namespace()));
        onSessionEnd.accept(session);
    }

    private CommandOutcome acquire(AcquireLock command) {
        LockClaim own = claimsOf(command.sessionId()).get(command.lock());
        long addedBytes = LockClaim.heapBytes(command.lock(), command.value())
                - (own == null ? 0 : LockClaim.heapBytes(own.lock(), own.value()));
        CommandOutcome overQuota = quotas.check(command.lock().namespace(), 0, addedBytes, Growth.ACTIVITY);
        if (own != null) {
            if (overQuota != null) {
                return overQuota;
            }
            if (!own.value().equals(command.value())) {
                put(new LockClaim(
                        own.position(),
                        own.sessionId(),
                        command.value(),
                        own.token(),
                        advanceRevision(),
                        own.grantedAtUnixMillis()));
            }
            return new CommandOutcome.Updated(own.token());
        }
        int queued = image().queue(command.lock()).size();
        boolean available = queued == 0 && !fence.blocks(command.lock().namespace());
        if (!available && !command.enqueue()) {
            return new CommandOutcome.Updated(0);
        }
        if (queued > MAX_WAITERS) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_LOCK_WAITERS, MAX_WAITERS);
        }
        if (claimsOf(command.sessionId()).size() >= MAX_PER_SESSION) {
            return new CommandOutcome.Rejected(RejectionReason.SESSION_FULL, MAX_PER_SESSION);
        }
        if (claims.size() >= MAX_CLAIMS) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_LOCKS, MAX_CLAIMS);
        }
        if (overQuota != null) {
            return overQuota;
        }
        advanceRevision();
        long token = available ? revision : 0;
        put(new LockClaim(
                new LockClaim.Position(command.lock(), revision),
                command.sessionId(),
                command.value(),
                token,
                revision,
                available ? grantTime() : 0));
        return new CommandOutcome.Updated(token);
    }

    private CommandOutcome release(ReleaseLock command) {
        LockClaim own = claimsOf(command.sessionId()).get(command.lock());
        if (own == null) {
            return CommandOutcome.rejected(RejectionReason.LOCK_NOT_HELD);
        }
        LockSession session = session(command.sessionId());
        if (own.isGranted() && isTakenAway(session)) {
            return revoke(session); // the holder can notice only the end of its session
        }
        advanceRevision();
        remove(own);
        return CommandOutcome.DONE;
    }

    /** Removes a claim at the current revision. If it held or blocked the lock, the first waiter becomes the holder. */
    private void remove(LockClaim claim) {
        claims.remove(claim.position());
        claimsOf(claim.sessionId()).remove(claim.lock());
        boolean unblocks = session(claim.sessionId()).revoked()
                && !fence.blocks(claim.lock().namespace());
        if (!claim.isGranted() && !unblocks) {
            topics.accept(ChangeTopic.lockWaiter(claim.lock(), claim.sessionId()));
            return;
        }
        LockClaim next = image().findFirst(claim.lock()).orElse(null);
        if (next == null) {
            topics.accept(ChangeTopic.lockHolder(claim.lock()));
        } else {
            grant(next);
        }
    }

    private void grant(LockClaim waiter) {
        put(new LockClaim(waiter.position(), waiter.sessionId(), waiter.value(), revision, revision, grantTime()));
        topics.accept(ChangeTopic.lockWaiter(waiter.lock(), waiter.sessionId()));
    }

    private long grantTime() {
        return context.featureLevel() >= FeatureLevel.SESSION_ORIGINS ? context.wallMillis() : 0;
    }

    private void put(LockClaim claim) {
        claims.put(claim.position(), claim);
        claimsOf(claim.sessionId()).put(claim.lock(), claim);
        if (claim.isGranted()) {
            topics.accept(ChangeTopic.lockHolder(claim.lock()));
        }
    }

    private LockSession session(long id) {
        return Objects.requireNonNull(sessions.find(id), "no session for a lease or claim");
    }

    private SortedMap<QualifiedName, LockClaim> claimsOf(long sessionId) {
        return claimsBySession.computeIfAbsent(sessionId, id -> new TreeMap<>());
    }

    private long advanceRevision() {
        revision = Math.max(revision, leases.bootstrapId()) + 1;
        return revision;
    }
}
