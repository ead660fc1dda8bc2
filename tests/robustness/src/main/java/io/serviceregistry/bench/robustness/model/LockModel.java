package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.QuotaModel.Reserve;
import io.serviceregistry.proto.log.v1.AcquireLock;
import io.serviceregistry.proto.log.v1.CloseSession;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.log.v1.OpenSession;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.ReleaseLock;
import io.serviceregistry.proto.log.v1.SessionRecord;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Models sessions and locks, as specified in docs/internals/model.md. */
record LockModel(ModelState state, ModelChangeCollector changes) {
    private static final int REVOCATION_LEVEL = 14;
    private static final int ORIGIN_LEVEL = 14;
    private static final int MAX_PER_SESSION = 100;
    private static final int MAX_SESSIONS = 10_000;
    private static final int MAX_WAITERS = 1_000;
    private static final int MAX_CLAIMS = 50_000;

    Outcome open(OpenSession command, String client, String author, String address) {
        if (state.sessions.size() >= MAX_SESSIONS) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_SESSIONS, MAX_SESSIONS);
        }
        Optional<Outcome> overQuota = new QuotaModel(state)
                .check(command.getName().getNamespace(), ModelSizes.session(command), Reserve.HALF);
        if (overQuota.isPresent()) {
            return overQuota.get();
        }
        long id = state.grantLease(LeaseRecord.newBuilder().setSession(command.getName()), command.getTtlMillis());
        SessionRecord.Builder session =
                SessionRecord.newBuilder().setSessionId(id).setSpec(command);
        if (state.level >= REVOCATION_LEVEL && !client.startsWith("node:")) {
            session.setOpener(client);
        }
        if (state.level >= ORIGIN_LEVEL) {
            session.setOpenedBy(author).setAddress(address).setOpenedAtUnixMillis(state.wallMillis);
        }
        state.sessions.put(id, session.setCreatedRevision(nextRevision()).build());
        return Outcome.newBuilder().setRegisteredLeaseId(id).build();
    }

    Outcome close(CloseSession command, String client) {
        long id = command.getSessionId();
        SessionRecord session = state.sessions.get(id);
        if (session == null || !session.getSpec().getName().getNamespace().equals(command.getNamespace())) {
            return sessionNotFound(id);
        }
        if (isForeign(session, client) && session.getRevoked()) {
            return sessionNotFound(id);
        }
        if (command.getIfEtag() != 0 && command.getIfEtag() != new EtagModel(state).tagOfSession(id)) {
            return EtagModel.STALE;
        }
        if (isForeign(session, client) && claimsOf(id).stream().anyMatch(claim -> claim.getToken() != 0)) {
            return revoke(session);
        }
        end(id);
        return ModelOutcomes.DONE;
    }

    private boolean isForeign(SessionRecord session, String client) {
        return state.level >= REVOCATION_LEVEL
                && session.getSpec().getAttributes().isEmpty()
                && session.getSpec().getTtlMillis() != 0
                && !session.getOpener().equals(client);
    }

    private Outcome revoke(SessionRecord session) {
        long id = session.getSessionId();
        state.sessions.put(id, session.toBuilder().setRevoked(true).build());
        changes.endedSessions.add(id);
        long revision = nextRevision();
        for (LockClaimRecord claim : claimsOf(id)) {
            if (claim.getToken() == 0) {
                leave(claim, revision);
            } else {
                state.queue(ModelName.of(claim.getLock()))
                        .set(
                                0,
                                claim.toBuilder()
                                        .setToken(0)
                                        .setGrantedAtUnixMillis(0)
                                        .setModifiedRevision(revision)
                                        .build());
            }
        }
        new KeyValueModel(state).onSessionEnd(session);
        return ModelOutcomes.DONE;
    }

    /** Ends a session that exists. */
    void end(long sessionId) {
        SessionRecord session = Objects.requireNonNull(state.sessions.remove(sessionId));
        state.leases.remove(sessionId);
        changes.endedSessions.add(sessionId);
        long revision = nextRevision();
        claimsOf(sessionId).forEach(claim -> leave(claim, revision));
        new KeyValueModel(state).onSessionEnd(session);
    }

    Outcome acquire(AcquireLock command) {
        ModelName lock = ModelName.of(command.getLock());
        if (!state.hasSession(lock.namespace(), command.getSessionId())) {
            return sessionNotFound(command.getSessionId());
        }
        List<LockClaimRecord> queue = state.queue(lock);
        Optional<LockClaimRecord> own = findClaim(lock, command.getSessionId());
        long bytes = ModelSizes.claim(command.getLock(), command.getValue())
                - own.map(claim -> ModelSizes.claim(claim.getLock(), claim.getValue()))
                        .orElse(0L);
        Optional<Outcome> overQuota = new QuotaModel(state).check(lock.namespace(), bytes, Reserve.HALF);
        if (own.isPresent()) {
            if (overQuota.isPresent()) {
                return overQuota.get();
            }
            if (!own.get().getValue().equals(command.getValue())) {
                LockClaimRecord.Builder changed = own.get().toBuilder().setValue(command.getValue());
                queue.set(
                        queue.indexOf(own.get()),
                        changed.setModifiedRevision(nextRevision()).build());
            }
            return ModelOutcomes.updated(own.get().getToken());
        }
        if ((!queue.isEmpty() || state.isSuspended(lock)) && !command.getEnqueue()) {
            return ModelOutcomes.updated(0);
        }
        return checkLimits(queue.size() - 1, command.getSessionId())
                .or(() -> overQuota)
                .orElseGet(() -> join(lock, command));
    }

    private Optional<Outcome> checkLimits(int waiters, long sessionId) {
        if (waiters >= MAX_WAITERS) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_LOCK_WAITERS, MAX_WAITERS));
        }
        if (claimsOf(sessionId).size() >= MAX_PER_SESSION) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_SESSION_FULL, MAX_PER_SESSION));
        }
        return state.claims().count() >= MAX_CLAIMS
                ? Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_LOCKS, MAX_CLAIMS))
                : Optional.empty();
    }

    private Outcome join(ModelName lock, AcquireLock command) {
        long revision = nextRevision();
        state.enqueue(LockClaimRecord.newBuilder()
                .setLock(command.getLock())
                .setSessionId(command.getSessionId())
                .setValue(command.getValue())
                .setCreatedRevision(revision)
                .setModifiedRevision(revision)
                .build());
        grantToFirst(lock, revision);
        return ModelOutcomes.updated(
                findClaim(lock, command.getSessionId()).orElseThrow().getToken());
    }

    Outcome release(ReleaseLock command, String client) {
        ModelName lock = ModelName.of(command.getLock());
        if (!state.hasSession(lock.namespace(), command.getSessionId())) {
            return sessionNotFound(command.getSessionId());
        }
        Optional<LockClaimRecord> own = findClaim(lock, command.getSessionId());
        SessionRecord session = Objects.requireNonNull(state.sessions.get(command.getSessionId()));
        if (own.isPresent() && own.get().getToken() != 0 && isForeign(session, client)) {
            return revoke(session);
        }
        own.ifPresent(claim -> leave(claim, nextRevision()));
        return own.isPresent() ? ModelOutcomes.DONE : ModelOutcomes.rejected(ErrorReason.ERROR_REASON_LOCK_NOT_HELD);
    }

    private void leave(LockClaimRecord claim, long revision) {
        ModelName lock = ModelName.of(claim.getLock());
        state.queue(lock).remove(claim);
        grantToFirst(lock, revision);
    }

    /** Grants a lock to the first claim in its queue, unless that already holds it. Removes an empty queue. */
    private void grantToFirst(ModelName lock, long revision) {
        List<LockClaimRecord> queue = state.queue(lock);
        if (queue.isEmpty()) {
            state.queues.remove(lock);
        } else if (isGrantable(lock, queue.get(0))) {
            queue.set(
                    0,
                    queue.get(0).toBuilder()
                            .setToken(revision)
                            .setGrantedAtUnixMillis(state.level >= ORIGIN_LEVEL ? state.wallMillis : 0)
                            .setModifiedRevision(revision)
                            .build());
            changes.grants.add(queue.get(0));
        }
    }

    private boolean isGrantable(ModelName lock, LockClaimRecord first) {
        return first.getToken() == 0
                && !state.isSuspended(lock)
                && state.hasSession(lock.namespace(), first.getSessionId());
    }

    private Optional<LockClaimRecord> findClaim(ModelName lock, long sessionId) {
        return state.queue(lock).stream()
                .filter(claim -> claim.getSessionId() == sessionId)
                .findFirst();
    }

    private List<LockClaimRecord> claimsOf(long sessionId) {
        return state.claims().filter(claim -> claim.getSessionId() == sessionId).toList();
    }

    private long nextRevision() {
        state.lockRevision = Math.max(state.lockRevision, state.bootstrapId) + 1;
        return state.lockRevision;
    }

    static Outcome sessionNotFound(long sessionId) {
        return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_SESSION_NOT_FOUND, sessionId);
    }

    /** Grants the locks that are no longer suspended. */
    void grantUnblocked() {
        state.queues.forEach((lock, queue) -> {
            if (isGrantable(lock, queue.get(0))) {
                grantToFirst(lock, nextRevision());
            }
        });
    }
}
