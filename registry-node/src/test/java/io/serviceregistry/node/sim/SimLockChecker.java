package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionCommand;
import io.serviceregistry.node.core.state.StateImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks OneHolder and AtomicKeys for the lock and the counter of the {@link SimLockHolder}s. It derives the lock's queue and the counter
 * from the committed commands, and compares the state with them after each entry.
 */
final class SimLockChecker {
    private final Set<Long> queue = new LinkedHashSet<>();
    private final Map<Long, Long> sessionByToken = new HashMap<>();
    private final Map<Long, Long> deadlineBySession = new HashMap<>();

    /** The session that held the lock after the previous entry, or 0 if there was none or it has released the lock since. */
    private long holder;

    /** The last holder, which may act until its deadline, or 0 if it has given the lock up itself. */
    private long acting;

    private int takenAway;
    private long token;
    private long counter;
    private int fenced;

    /** Tracks a command that was executed, which excludes deduplicated retries. */
    void command(long index, LoggedCommand logged, CommandOutcome outcome, long timeMillis) {
        Command command = logged.command();
        trackActing(logged, outcome, timeMillis);
        if (command instanceof AcquireLock acquire && outcome instanceof CommandOutcome.Updated granted) {
            queue.add(acquire.sessionId());
            if (granted.modifiedRevision() != 0) {
                checkOwner(index, granted.modifiedRevision(), acquire.sessionId());
            }
        } else if (command instanceof ReleaseLock release && !(outcome instanceof CommandOutcome.Rejected)) {
            queue.remove(release.sessionId());
            holder = holder == release.sessionId() ? 0 : holder;
        } else if (command instanceof KeyTransaction increment) {
            long written = increment.operations().get(1).flags();
            if (outcome instanceof CommandOutcome.Rejected rejected) {
                fenced += rejected.reason() == RejectionReason.CONDITION_FAILED ? 1 : 0;
            } else if (written != ++counter) {
                throw new AssertionError(
                        "AtomicKeys: entry " + index + " lost an update: increment " + counter + " wrote " + written);
            }
        }
    }

    /** A holder relies on its lock until one TTL after its last successful renewal, whatever other clients do. */
    private void trackActing(LoggedCommand logged, CommandOutcome outcome, long timeMillis) {
        Command command = logged.command();
        if (command instanceof OpenSession && outcome instanceof CommandOutcome.Registered opened) {
            deadlineBySession.put(opened.leaseId(), timeMillis + SimLockHolder.TTL_MILLIS);
        } else if (command instanceof RenewLeases renewal && outcome instanceof CommandOutcome.Renewed renewed) {
            IntStream.range(0, renewal.size())
                    .mapToObj(renewal::leaseId)
                    .filter(id -> !renewed.unknown().contains(id))
                    .forEach(id -> deadlineBySession.replace(id, timeMillis + SimLockHolder.TTL_MILLIS));
        } else if ((command instanceof ReleaseLock || command instanceof CloseSession)
                && ((SessionCommand) command).sessionIds().contains(acting)
                && outcome.equals(CommandOutcome.DONE)) {
            if (Objects.requireNonNull(logged.request()).clientId().startsWith(SimLockHolder.OPERATOR)) {
                takenAway++;
            } else {
                acting = 0;
            }
        }
    }

    void checkState(StateImage image) {
        long index = image.logIndex();
        List<Long> open =
                image.locks().openSessionsAfter(0).map(LockSession::id).toList();
        queue.retainAll(open);
        Collection<LockClaim> all = image.locks().queue(SimLockHolder.LOCK);
        List<LockClaim> claims =
                all.stream().filter(claim -> open.contains(claim.sessionId())).toList();
        if (!claims.stream().map(LockClaim::sessionId).toList().equals(List.copyOf(queue))) {
            throw new AssertionError("OneHolder: after entry " + index + " the queue is " + claims
                    + ", but the sessions joined in the order " + queue);
        }
        List<LockClaim> holders = all.stream().limit(1).filter(claims::contains).toList();
        if (!all.stream().filter(LockClaim::isGranted).toList().equals(holders)) {
            throw new AssertionError(
                    "OneHolder: after entry " + index + " the first claim is not the only holder: " + claims);
        }
        for (LockClaim first : holders) {
            checkToken(index, first);
            if (first.sessionId() != acting && image.timeMillis() < deadlineBySession.getOrDefault(acting, 0L)) {
                throw new AssertionError("OneHolder: entry " + index + " grants " + first + " while session " + acting
                        + " may still rely on the lock");
            }
            acting = first.sessionId();
        }
        if (SimLockHolder.counter(image) != counter) {
            throw new AssertionError("AtomicKeys: after entry " + index + " the counter is "
                    + SimLockHolder.counter(image) + " instead of " + counter);
        }
    }

    private void checkToken(long index, LockClaim first) {
        if (first.sessionId() == holder ? first.token() != token : first.token() <= token) {
            throw new AssertionError("OneHolder: after entry " + index + " the holder is " + first
                    + ", and the previous token was " + token);
        }
        checkOwner(index, first.token(), first.sessionId());
        holder = first.sessionId();
        token = first.token();
    }

    private void checkOwner(long index, long granted, long session) {
        long first = sessionByToken.computeIfAbsent(granted, none -> session);
        if (first != session) {
            throw new AssertionError("OneHolder: entry " + index + " grants token " + granted + " of session " + first
                    + " to session " + session);
        }
    }

    long increments() {
        return counter;
    }

    /** Returns the number of increments that were rejected because their holder had lost the lock. */
    int fenced() {
        return fenced;
    }

    /** Returns how often an operator has taken the lock from its holder. */
    int takenAway() {
        return takenAway;
    }

    @Override
    public String toString() {
        return sessionByToken.size() + " tokens, " + counter + " increments, " + fenced + " fenced";
    }
}
