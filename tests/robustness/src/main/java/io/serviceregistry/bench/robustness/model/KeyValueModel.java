package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.QuotaModel.Reserve;
import io.serviceregistry.proto.log.v1.KeyOperation;
import io.serviceregistry.proto.log.v1.KeyTransaction;
import io.serviceregistry.proto.log.v1.KeyValueRecord;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.SessionRecord;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Models the key-value store, as specified in docs/internals/model.md. A transaction works on a copy of all keys. */
record KeyValueModel(ModelState state) {
    private static final int MAX_KEYS_PER_SESSION = 10_000;
    private static final int MAX_TOMBSTONES = 10_000;
    private static final int MAX_PREFIX_TOMBSTONES = 1_000;
    private static final int MAX_TOMBSTONES_PER_COMMIT = 1_000;
    private static final int MAX_PARENT_DEPTH = 4;
    private static final int MAX_LOCK_DELAYS = 50_000;

    /** The types of the operations in a transaction, in the order of their numbers in the log, which start at 1. */
    enum OperationType {
        CHECK_REVISION,
        CHECK_PREFIX_UNCHANGED,
        CHECK_LOCK,
        CHECK_SESSION,
        PUT,
        SET,
        ACQUIRE,
        RELEASE,
        DELETE,
        DELETE_PREFIX;

        static OperationType of(KeyOperation operation) {
            return values()[operation.getType() - 1];
        }

        boolean isWrite() {
            return compareTo(PUT) >= 0;
        }
    }

    long revision() {
        return Math.max(state.writtenRevision, baseRevision());
    }

    private long baseRevision() {
        return Math.max(1, Math.max(state.compactedRevision, state.bootstrapId));
    }

    Outcome transact(KeyTransaction command) {
        SortedMap<ModelName, KeyValueRecord> copy = new TreeMap<>(state.keys);
        boolean conditional = false;
        boolean suspended = false;
        for (int i = 0; i < command.getOperationsCount(); i++) {
            KeyOperation operation = command.getOperations(i);
            OperationType type = OperationType.of(operation);
            ModelName key = new ModelName(command.getNamespace(), operation.getKey());
            long argument = operation.getArgument();
            if (operation.getValue().size() > state.limits.getMaxValueBytes()) {
                return ModelOutcomes.rejected(
                        ErrorReason.ERROR_REASON_VALUE_TOO_LARGE, state.limits.getMaxValueBytes());
            }
            boolean attaches = type == OperationType.ACQUIRE || (type == OperationType.PUT && argument != 0);
            if (attaches && !state.hasSession(key.namespace(), argument)) {
                return LockModel.sessionNotFound(argument);
            }
            conditional |= type == OperationType.CHECK_REVISION || type == OperationType.CHECK_PREFIX_UNCHANGED;
            boolean takesLock = conditional && attaches && !holds(OperationType.CHECK_SESSION, key, argument, copy);
            if (!holds(type, key, argument, copy) || (takesLock && state.isSuspended(key))) {
                return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_CONDITION_FAILED, i);
            }
            write(operation, key, copy);
            boolean deletes = type == OperationType.DELETE || type == OperationType.DELETE_PREFIX;
            boolean moved = !deletes && state.movedNamespaces.contains(key.namespace());
            suspended |= type.isWrite() && (moved || !state.unconfirmedRemotes.isEmpty());
        }
        if (suspended) {
            return ModelOutcomes.rejected(ErrorReason.ERROR_REASON_NAMESPACE_IN_USE);
        }
        return checkCapacity(copy)
                .or(() -> checkQuota(command.getNamespace(), copy))
                .orElseGet(() -> {
                    long before = revision();
                    commit(copy);
                    return revision() == before && state.level >= ModelOutcomes.UNCHANGED_LEVEL
                            ? ModelOutcomes.unchanged(before)
                            : ModelOutcomes.updated(revision());
                });
    }

    private boolean holds(OperationType type, ModelName key, long argument, Map<ModelName, KeyValueRecord> copy) {
        KeyValueRecord row = copy.getOrDefault(key, KeyValueRecord.getDefaultInstance());
        return switch (type) {
            case CHECK_REVISION -> row.getModifiedRevision() == argument;
            case CHECK_PREFIX_UNCHANGED ->
                changesAfter(key, argument).filter(List::isEmpty).isPresent();
            case CHECK_LOCK ->
                !state.queue(key).isEmpty()
                        && argument != 0
                        && !state.isSuspended(key)
                        && state.queue(key).get(0).getToken() == argument;
            case CHECK_SESSION -> copy.containsKey(key) && row.getSessionId() == argument;
            case ACQUIRE ->
                !state.lockDelays.containsKey(key)
                        && !state.isSuspended(key)
                        && (row.getSessionId() == 0 || row.getSessionId() == argument);
            case RELEASE -> argument != 0 && row.getSessionId() == argument;
            case PUT ->
                argument == 0
                        || argument == row.getSessionId()
                        || (!isLocked(row) && !state.lockDelays.containsKey(key));
            case SET, DELETE, DELETE_PREFIX -> true;
        };
    }

    private boolean isLocked(KeyValueRecord row) {
        SessionRecord session = state.sessions.get(row.getSessionId());
        return session != null
                && (row.getLockIndex() > 0 || !session.getSpec().getAttributes().isEmpty());
    }

    private boolean hasNativeSession(KeyValueRecord row) {
        SessionRecord session = state.sessions.get(row.getSessionId());
        return session != null && session.getSpec().getAttributes().isEmpty();
    }

    private void write(KeyOperation operation, ModelName key, Map<ModelName, KeyValueRecord> copy) {
        KeyValueRecord old = copy.get(key);
        KeyValueRecord.Builder row = old != null
                ? old.toBuilder()
                : KeyValueRecord.newBuilder().setKey(key.toRecord()).setCreatedRevision(revision() + 1);
        OperationType type = OperationType.of(operation);
        long flags = operation.getFlags();
        switch (type) {
            case PUT -> {
                if (!isLocked(row.build())) {
                    row.setSessionId(operation.getArgument()).setLockIndex(0);
                } else if (flags == 0) {
                    flags = row.getFlags();
                }
            }
            case SET -> row.setLockIndex(hasNativeSession(row.build()) ? row.getLockIndex() : 0);
            case ACQUIRE -> {
                boolean ephemeral = hasNativeSession(row.build()) && row.getLockIndex() == 0;
                row.setLockIndex(row.getLockIndex() + (row.getSessionId() == 0 || ephemeral ? 1 : 0))
                        .setSessionId(operation.getArgument());
            }
            case RELEASE -> row.setSessionId(0);
            default -> {
                copy.keySet()
                        .removeIf(each -> type == OperationType.DELETE
                                ? each.equals(key)
                                : type == OperationType.DELETE_PREFIX && each.startsWith(key));
                return;
            }
        }
        row.setValue(operation.getValue()).setFlags(flags);
        if (type == OperationType.PUT || !row.build().equals(old)) {
            copy.put(key, row.setModifiedRevision(revision() + 1).build());
        }
    }

    private Optional<Outcome> checkCapacity(Map<ModelName, KeyValueRecord> copy) {
        if (bytes(copy) > Math.max(bytes(state.keys), state.limits.getMaxBytes())) {
            return Optional.of(
                    ModelOutcomes.rejected(ErrorReason.ERROR_REASON_KV_STORE_FULL, state.limits.getMaxBytes()));
        }
        if (copy.size() > Math.max(state.keys.size(), state.limits.getMaxKeys())) {
            return Optional.of(
                    ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_KEYS, state.limits.getMaxKeys()));
        }
        Map<Long, Long> before = countBySession(state.keys);
        Map<Long, Long> attached = countBySession(copy);
        boolean addsDelayedKey = attached.entrySet().stream()
                .filter(session -> session.getValue() > before.getOrDefault(session.getKey(), 0L))
                .anyMatch(session -> Objects.requireNonNull(state.sessions.get(session.getKey()))
                                .getSpec()
                                .getLockDelayMillis()
                        > 0);
        if (addsDelayedKey && state.lockDelays.size() >= MAX_LOCK_DELAYS) {
            return Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_TOO_MANY_LOCKS, MAX_LOCK_DELAYS));
        }
        return attached.values().stream().anyMatch(count -> count > MAX_KEYS_PER_SESSION)
                ? Optional.of(ModelOutcomes.rejected(ErrorReason.ERROR_REASON_SESSION_FULL, MAX_KEYS_PER_SESSION))
                : Optional.empty();
    }

    private Optional<Outcome> checkQuota(String namespace, Map<ModelName, KeyValueRecord> copy) {
        long bytes = copy.values().stream().mapToLong(ModelSizes::key).sum()
                - state.keys.values().stream().mapToLong(ModelSizes::key).sum();
        boolean addsPlainKey = copy.entrySet().stream()
                .anyMatch(row ->
                        !state.keys.containsKey(row.getKey()) && row.getValue().getSessionId() == 0);
        return new QuotaModel(state).check(namespace, bytes, addsPlainKey ? Reserve.NONE : Reserve.HALF);
    }

    private static Map<Long, Long> countBySession(Map<ModelName, KeyValueRecord> keys) {
        return keys.values().stream()
                .filter(row -> row.getSessionId() != 0)
                .collect(Collectors.groupingBy(KeyValueRecord::getSessionId, Collectors.counting()));
    }

    private static long bytes(Map<ModelName, KeyValueRecord> keys) {
        return keys.values().stream()
                .mapToLong(row -> row.getKey().getNamespace().length()
                        + row.getKey().getName().length()
                        + row.getValue().size())
                .sum();
    }

    /** Deletes or detaches the keys of a session that has ended, and starts their lock delay. */
    void onSessionEnd(SessionRecord session) {
        SortedMap<ModelName, KeyValueRecord> copy = new TreeMap<>(state.keys);
        state.keys.forEach((key, row) -> {
            if (row.getSessionId() != session.getSessionId()) {
                return;
            }
            if (session.getSpec().getDeleteKeys()) {
                copy.remove(key);
            } else {
                copy.put(
                        key,
                        row.toBuilder()
                                .setSessionId(0)
                                .setModifiedRevision(revision() + 1)
                                .build());
            }
            if (session.getSpec().getLockDelayMillis() > 0) {
                state.lockDelays.put(key, state.nowMillis + session.getSpec().getLockDelayMillis());
            }
        });
        commit(copy);
    }

    /** Deletes the keys of namespaces, and replaces the tombstones of each with one for the empty prefix. */
    void deleteNamespaces(List<String> namespaces) {
        SortedMap<ModelName, KeyValueRecord> copy = new TreeMap<>(state.keys);
        copy.keySet().removeIf(key -> namespaces.contains(key.namespace()));
        commit(copy);
        for (String namespace : namespaces) {
            ModelName root = new ModelName(namespace, "");
            OptionalLong latest = Stream.of(state.tombstones, state.prefixTombstones)
                    .flatMap(table -> table.entrySet().stream())
                    .filter(row -> row.getKey().startsWith(root))
                    .mapToLong(Map.Entry::getValue)
                    .max();
            state.tombstones.keySet().removeIf(key -> key.startsWith(root));
            state.prefixTombstones.keySet().removeIf(key -> key.startsWith(root));
            latest.ifPresent(revision -> state.prefixTombstones.put(root, revision));
        }
        compact();
    }

    private void commit(SortedMap<ModelName, KeyValueRecord> copy) {
        if (copy.equals(state.keys)) {
            return;
        }
        state.writtenRevision = revision() + 1;
        List<ModelName> removed = state.keys.keySet().stream()
                .filter(key -> !copy.containsKey(key))
                .toList();
        if (removed.size() > MAX_TOMBSTONES_PER_COMMIT) {
            state.prefixTombstones.put(
                    removed.stream().reduce(KeyValueModel::commonPrefix).orElseThrow(), state.writtenRevision);
        } else {
            removed.forEach(key -> state.tombstones.put(key, state.writtenRevision));
        }
        copy.keySet().forEach(state.tombstones::remove);
        state.keys.clear();
        state.keys.putAll(copy);
        compact();
    }

    private void compact() {
        Comparator<Map.Entry<ModelName, Long>> oldest =
                Map.Entry.<ModelName, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey());
        Comparator<Map.Entry<ModelName, Long>> longest =
                Comparator.comparingInt(row -> -row.getKey().name().length());
        while (state.tombstones.size() > MAX_TOMBSTONES) {
            Map.Entry<ModelName, Long> evicted = removeFirst(state.tombstones, oldest);
            state.prefixTombstones.merge(evicted.getKey(), evicted.getValue(), Math::max);
        }
        while (state.prefixTombstones.size() > MAX_PREFIX_TOMBSTONES) {
            Map.Entry<ModelName, Long> evicted = removeFirst(state.prefixTombstones, longest.thenComparing(oldest));
            if (evicted.getKey().name().isEmpty()) {
                state.compactedRevision = Math.max(state.compactedRevision, evicted.getValue());
            } else {
                state.prefixTombstones.merge(parent(evicted.getKey()), evicted.getValue(), Math::max);
            }
        }
    }

    private static Map.Entry<ModelName, Long> removeFirst(
            Map<ModelName, Long> table, Comparator<Map.Entry<ModelName, Long>> order) {
        ModelName first = Collections.min(table.entrySet(), order).getKey();
        return Map.entry(first, Objects.requireNonNull(table.remove(first)));
    }

    private static ModelName commonPrefix(ModelName one, ModelName other) {
        ModelName prefix = one;
        while (!other.startsWith(prefix)) {
            prefix = truncated(prefix, prefix.name().length() - 1);
        }
        return prefix;
    }

    private static ModelName parent(ModelName child) {
        String name = child.name();
        int length = IntStream.range(1, name.length())
                .filter(end -> name.charAt(end - 1) == '/')
                .limit(MAX_PARENT_DEPTH)
                .max()
                .orElse(name.length() / 2);
        return truncated(child, length);
    }

    /** Returns a proper prefix of a name with the given length, or one less if that would split a surrogate pair. */
    private static ModelName truncated(ModelName whole, int length) {
        boolean splitsPair = Character.isLowSurrogate(whole.name().charAt(length));
        return new ModelName(whole.namespace(), whole.name().substring(0, splitsPair ? length - 1 : length));
    }

    /** Returns the keys with a prefix that were written or deleted after a revision, oldest first, or empty if they are unknown. */
    Optional<List<ModelName>> changesAfter(ModelName prefix, long revision) {
        boolean compacted = state.prefixTombstones.entrySet().stream()
                .anyMatch(row -> row.getValue() > revision
                        && (row.getKey().startsWith(prefix) || prefix.startsWith(row.getKey())));
        if (compacted || revision < baseRevision() || revision > revision()) {
            return Optional.empty();
        }
        SortedMap<ModelName, Long> changed = new TreeMap<>(state.tombstones);
        state.keys.forEach((key, row) -> changed.put(key, row.getModifiedRevision()));
        return Optional.of(changed.entrySet().stream()
                .filter(row -> row.getKey().startsWith(prefix) && row.getValue() > revision)
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList());
    }
}
