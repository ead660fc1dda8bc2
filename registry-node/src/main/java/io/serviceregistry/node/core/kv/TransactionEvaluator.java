package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.LockImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Evaluates the operations of one key-value transaction without touching the store, so that a failed one changes nothing. A deleted
 * prefix only hides its keys, so the time to evaluate it does not depend on their number.
 */
public final class TransactionEvaluator {
    /** The entries of a key before and after a transaction. Null means that the key is absent. */
    public record KeyChange(
            QualifiedName key,
            @Nullable KeyValue before,
            @Nullable KeyValue after) {}

    private final String namespace;
    private final KeyValueImage before;
    private final LockImage locks;
    private final long timeMillis;
    private final long revision;
    private final boolean protectsLocks;

    /** The result of the operations on single keys. Below a deleted prefix, only these keys can exist. */
    private final SortedMap<QualifiedName, KeyChange> touched = new TreeMap<>();

    /** The deleted prefixes, of which none starts with another. */
    private final NavigableSet<QualifiedName> deletedPrefixes = new TreeSet<>();

    private int index = -1;

    /** True after a condition on a revision, with which a key of a session can serve as a lock. */
    private boolean conditional;

    public TransactionEvaluator(
            String namespace, KeyValueImage before, LockImage locks, long timeMillis, int featureLevel) {
        this.protectsLocks = featureLevel >= FeatureLevel.PROTECTED_KEY_LOCKS;
        this.namespace = namespace;
        this.before = before;
        this.locks = locks;
        this.timeMillis = timeMillis;
        this.revision = before.revision() + 1;
    }

    /** Evaluates the next operation. Returns the rejection of the whole transaction, or null if the operation succeeded. */
    public CommandOutcome.@Nullable Rejected evaluate(KeyOperation operation) {
        index++;
        int maxValueBytes = before.scalars().limits().maxValueBytes();
        if (operation.value().size() > maxValueBytes) {
            return new CommandOutcome.Rejected(RejectionReason.VALUE_TOO_LARGE, maxValueBytes);
        }
        boolean attaches = operation.type() == KeyOperation.Type.ACQUIRE
                || (operation.type() == KeyOperation.Type.PUT && operation.argument() != 0);
        if (attaches && locks.findSession(namespace, operation.argument()).isEmpty()) {
            return new CommandOutcome.Rejected(RejectionReason.SESSION_NOT_FOUND, operation.argument());
        }
        QualifiedName key = new QualifiedName(namespace, operation.key());
        KeyChange state = stateOf(key);
        if (!isAllowed(operation, key, state.after())) {
            return new CommandOutcome.Rejected(RejectionReason.CONDITION_FAILED, index);
        }
        write(operation, state);
        return null;
    }

    /** Returns the entry of a key after the operations so far, or null if there is none. */
    public @Nullable KeyValue find(QualifiedName key) {
        return stateOf(key).after();
    }

    /** Returns the entries with a prefix after the operations so far, sorted by key. Later operations do not affect the result. */
    public Collection<KeyValue> withPrefix(QualifiedName prefix) {
        TreePMap<QualifiedName, KeyValue> entries = before.withPrefix(prefix);
        for (KeyChange change : touched.subMap(prefix, prefix.prefixEnd()).values()) {
            entries = change.after() == null ? entries.minus(change.key()) : entries.plus(change.key(), change.after());
        }
        Collection<KeyValue> all = entries.values();
        boolean overlaps = isInDeletedPrefix(prefix)
                || !deletedPrefixes.subSet(prefix, prefix.prefixEnd()).isEmpty();
        return overlaps ? all.stream().filter(entry -> !isHidden(entry.key())).toList() : all;
    }

    /** Returns the changes of the operations so far, sorted by key. Reads each key of a deleted prefix once. */
    public List<KeyChange> changes() {
        List<KeyChange> changes = new ArrayList<>();
        for (QualifiedName prefix : deletedPrefixes) {
            for (KeyValue entry : before.withPrefix(prefix).values()) {
                if (!touched.containsKey(entry.key())) {
                    changes.add(new KeyChange(entry.key(), entry, null));
                }
            }
        }
        for (KeyChange change : touched.values()) {
            if (change.before() != null || change.after() != null) {
                changes.add(change);
            }
        }
        changes.sort(Comparator.comparing(KeyChange::key)); // merges two sorted runs
        return changes;
    }

    /** Returns the entries of a key before the transaction and after the operations so far. */
    private KeyChange stateOf(QualifiedName key) {
        KeyChange change = touched.get(key);
        if (change != null) {
            return change;
        }
        KeyValue stored = before.entries().get(key);
        // All entries of a key share the strings of its name.
        return new KeyChange(stored == null ? key : stored.key(), stored, isInDeletedPrefix(key) ? null : stored);
    }

    private boolean isHidden(QualifiedName key) {
        return isInDeletedPrefix(key) && !touched.containsKey(key);
    }

    private boolean isInDeletedPrefix(QualifiedName name) {
        QualifiedName prefix = deletedPrefixes.floor(name);
        return prefix != null && name.startsWith(prefix);
    }

    private boolean isAllowed(KeyOperation operation, QualifiedName key, @Nullable KeyValue current) {
        long argument = operation.argument();
        return switch (operation.type()) {
            case CHECK_REVISION -> argument == (current == null ? 0 : current.modifiedRevision());
            case CHECK_PREFIX_UNCHANGED -> before.isUnchangedSince(key, argument);
            case CHECK_LOCK ->
                locks.findHolder(key)
                        .filter(holder -> holder.token() == argument)
                        .isPresent();
            case CHECK_SESSION -> current != null && current.sessionId() == argument;
            case ACQUIRE ->
                !isDelayed(key)
                        && !locks.fence().blocks(namespace)
                        && (current == null || current.sessionId() == 0 || current.sessionId() == argument);
            case RELEASE -> current != null && argument != 0 && current.sessionId() == argument;
            case PUT ->
                !protectsLocks
                        || argument == 0
                        || (current != null && current.sessionId() == argument)
                        || !(isDelayed(key)
                                || isLocked(current)
                                || (conditional && locks.fence().blocks(namespace)));
            case SET, DELETE, DELETE_PREFIX -> true;
        };
    }

    /** Returns true if the session of a key holds it as a lock, and false if the key is merely ephemeral. */
    private boolean isLocked(@Nullable KeyValue entry) {
        return entry != null && entry.sessionId() != 0 && (entry.lockIndex() > 0 || !needsLockIndex(entry.sessionId()));
    }

    /**
     * Returns true for a native session, whose locks differ from its ephemeral keys only by a positive lock index. A session of the Consul
     * API, which has attributes, holds all its keys as locks.
     */
    private boolean needsLockIndex(long sessionId) {
        return protectsLocks
                && locks.findSession(namespace, sessionId)
                        .filter(session -> session.spec().attributes().isEmpty())
                        .isPresent();
    }

    private boolean isDelayed(QualifiedName key) {
        KeyLockDelay delay = before.lockDelays().get(key);
        return delay != null && delay.untilMillis() > timeMillis;
    }

    private void write(KeyOperation operation, KeyChange state) {
        KeyValue current = state.after();
        long session = current == null ? 0 : current.sessionId();
        long lockIndex = current == null ? 0 : current.lockIndex();
        switch (operation.type()) {
            case PUT -> {
                if (protectsLocks && current != null && isLocked(current)) {
                    // Consul's clients recognize their locks by the flags, and fail if these change.
                    put(
                            operation.flags() == 0 ? operation.withFlags(current.flags()) : operation,
                            state,
                            session,
                            lockIndex);
                } else {
                    put(operation, state, operation.argument(), 0);
                }
            }
            case SET -> put(operation, state, session, needsLockIndex(session) ? lockIndex : 0);
            case ACQUIRE -> put(operation, state, operation.argument(), isLocked(current) ? lockIndex : lockIndex + 1);
            case RELEASE -> put(operation, state, 0, lockIndex);
            case DELETE -> set(state, null);
            case DELETE_PREFIX -> deletePrefix(state.key());
            case CHECK_REVISION, CHECK_PREFIX_UNCHANGED -> conditional = true;
            case CHECK_LOCK, CHECK_SESSION -> {}
        }
    }

    private void put(KeyOperation operation, KeyChange state, long sessionId, long lockIndex) {
        KeyValue current = state.after();
        // Consul skips a write that changes nothing, so it wakes no watch. A native write always takes a revision.
        boolean skipped = operation.type() != KeyOperation.Type.PUT
                && current != null
                && current.sessionId() == sessionId
                && current.lockIndex() == lockIndex
                && current.flags() == operation.flags()
                && current.value().equals(operation.value());
        if (!skipped) {
            long created = current == null ? revision : current.createdRevision();
            set(
                    state,
                    new KeyValue(
                            state.key(),
                            operation.value(),
                            operation.flags(),
                            created,
                            revision,
                            sessionId,
                            lockIndex));
        }
    }

    private void deletePrefix(QualifiedName prefix) {
        touched.subMap(prefix, prefix.prefixEnd()).clear();
        if (!isInDeletedPrefix(prefix)) {
            deletedPrefixes.subSet(prefix, prefix.prefixEnd()).clear();
            deletedPrefixes.add(prefix);
        }
    }

    private void set(KeyChange state, @Nullable KeyValue entry) {
        touched.put(state.key(), new KeyChange(state.key(), state.before(), entry));
    }
}
