package io.serviceregistry.node.protocol.consul.kv;

import com.fasterxml.jackson.core.JsonGenerator;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyOperation.Type;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.kv.TransactionEvaluator;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.kv.ConsulTransaction.Operation;
import io.serviceregistry.node.protocol.consul.kv.ConsulTransaction.Verb;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The evaluation of a Consul transaction on one state: its results or errors, and the native transaction that has the same effect as long as
 * the keys that it read are unchanged. The outcome of a command holds no values, so the results must be computed in advance. Not thread-safe.
 */
final class ConsulTransactionPlan {
    /** The failure of one operation. */
    private record Failure(int index, String message) {}

    /** The entries that one operation returns. Only reads return values. */
    private record Result(Collection<KeyValue> entries, boolean withValues) {}

    private final KeyValueImage before;
    private final ConsulIndexes indexes;
    private final TransactionEvaluator evaluator;
    private final List<Failure> failures = new ArrayList<>();
    private final List<Result> results = new ArrayList<>();
    private final Set<KeyOperation> conditions = new LinkedHashSet<>();
    private final List<KeyOperation> writes = new ArrayList<>();
    private final List<Operation> operations;

    ConsulTransactionPlan(ConsulTransaction transaction, String namespace, CatalogView state) {
        this.before = state.keys();
        this.indexes = ConsulIndexes.of(state);
        this.operations = transaction.operations();
        // Only apply decides about lock delays, because the time of a view does not advance while the log is idle.
        this.evaluator =
                new TransactionEvaluator(namespace, before, state.locks(), Long.MAX_VALUE, state.featureLevel());
        for (int index = 0; index < operations.size(); index++) {
            String error = evaluate(operations.get(index));
            if (error != null) {
                failures.add(new Failure(index, error));
            }
        }
    }

    boolean hasFailed() {
        return !failures.isEmpty();
    }

    /** Returns the conditions followed by the writes. */
    List<KeyOperation> toNative() {
        return Stream.concat(conditions.stream(), writes.stream()).toList();
    }

    /**
     * Handles the rejection of an operation of {@link #toNative}. Returns false if a key has changed, so that the transaction must be evaluated
     * again. Otherwise the only possible cause is a lock delay, which becomes the error of this plan.
     */
    boolean recordRejection(int nativeIndex) {
        if (nativeIndex < conditions.size()) {
            return false;
        }
        int index = IntStream.range(0, operations.size())
                .filter(each -> operations.get(each).findWrite().isPresent())
                .toArray()[nativeIndex - conditions.size()];
        failures.add(new Failure(
                index, "failed to lock key " + quote(operations.get(index).key().name()) + " due to lock delay"));
        return true;
    }

    long estimatedBytes() {
        long count =
                results.stream().mapToLong(result -> result.entries().size()).sum();
        return ConsulKvResponses.estimate(
                count + failures.size(),
                before.bytes() / Math.max(1, before.entries().size()) * count);
    }

    /** Writes the fields {@code Results} and {@code Errors}. {@code revision} is the revision at which the writes were applied. */
    void writeFields(JsonGenerator json, long revision) throws IOException {
        if (hasFailed()) {
            json.writeNullField("Results");
            json.writeObjectField(
                    "Errors",
                    failures.stream()
                            .map(failure ->
                                    new TreeMap<>(Map.of("OpIndex", failure.index(), "What", failure.message())))
                            .toList());
            return;
        }
        json.writeArrayFieldStart("Results");
        for (Result result : results) {
            for (KeyValue entry : result.entries()) {
                KeyValue shown = new KeyValue(
                        entry.key(),
                        result.withValues() ? entry.value() : ByteValue.EMPTY,
                        entry.flags(),
                        applied(entry.createdRevision(), revision),
                        applied(entry.modifiedRevision(), revision),
                        entry.sessionId(),
                        entry.lockIndex());
                json.writeObject(Map.of("KV", ConsulKvResponses.entry(shown, indexes)));
            }
        }
        json.writeEndArray();
        json.writeNullField("Errors");
    }

    private long applied(long evaluatedRevision, long revision) {
        return evaluatedRevision > before.revision() ? revision : evaluatedRevision;
    }

    /** Evaluates the next operation, and returns Consul's error message, or null if it succeeds. */
    private @Nullable String evaluate(Operation operation) {
        Verb verb = operation.verb();
        QualifiedName key = operation.key();
        if (key.name().isEmpty() && !verb.isOnPrefix()) {
            return "Must provide key";
        }
        String error = check(operation, evaluator.find(key));
        KeyOperation write = operation.findWrite().orElse(null);
        if (error == null && write != null) {
            error = write(operation, write);
        }
        if (error != null) {
            return error;
        }
        if (verb == Verb.GET_TREE) {
            conditions.add(KeyOperation.of(Type.CHECK_PREFIX_UNCHANGED, key.name(), before.revision()));
            results.add(new Result(evaluator.withPrefix(key), true));
            return null;
        }
        // Unconditional writes get no condition, so that concurrent ones never conflict.
        if (!verb.isUnconditional()) {
            KeyValue seen = before.entries().get(key);
            conditions.add(
                    KeyOperation.of(Type.CHECK_REVISION, key.name(), seen == null ? 0 : seen.modifiedRevision()));
        }
        KeyValue entry = evaluator.find(key);
        if (entry != null || verb == Verb.GET_OR_EMPTY) {
            results.add(new Result(
                    List.of(entry != null ? entry : new KeyValue(key, ByteValue.EMPTY, 0, 0, 0, 0, 0)),
                    verb == Verb.GET || verb == Verb.GET_OR_EMPTY));
        }
        return null;
    }

    private @Nullable String check(Operation operation, @Nullable KeyValue current) {
        String key = quote(operation.key().name());
        long revision = current == null ? 0 : current.modifiedRevision();
        boolean hasIndex = revision == indexes.expectedRevision(operation.index(), current);
        String session = current == null || current.sessionId() == 0 ? "" : ConsulSession.uuid(current.sessionId());
        return switch (operation.verb()) {
            case SET, DELETE, DELETE_TREE, GET_TREE, GET_OR_EMPTY -> null;
            case CAS -> unless(hasIndex, "failed to set key " + key + ", index is stale");
            case DELETE_CAS -> unless(current == null || hasIndex, "failed to delete key " + key + ", index is stale");
            case LOCK, UNLOCK -> unless(!operation.session().isEmpty(), "missing session");
            case GET -> unless(current != null, "key " + key + " doesn't exist");
            case CHECK_NOT_EXISTS -> unless(current == null, "key " + key + " exists");
            case CHECK_INDEX ->
                current == null
                        ? "failed to check index, key " + key + " doesn't exist"
                        : unless(
                                hasIndex,
                                "failed index check for key " + key + ", current modify index "
                                        + indexes.toIndex(revision) + " != "
                                        + Long.toUnsignedString(operation.index()));
            case CHECK_SESSION ->
                current == null
                        ? "failed to check session, key " + key + " doesn't exist"
                        : unless(
                                session.equals(operation.session()),
                                "failed session check for key " + key + ", current session " + quote(session) + " != "
                                        + quote(operation.session()));
            case UNKNOWN -> "unknown KV verb " + quote(operation.verbText());
        };
    }

    private @Nullable String write(Operation operation, KeyOperation write) {
        CommandOutcome.Rejected rejected = evaluator.evaluate(write);
        String key = quote(operation.key().name());
        if (rejected == null) {
            writes.add(write);
            return null;
        }
        return switch (rejected.reason()) {
            case VALUE_TOO_LARGE ->
                throw new ConsulApiException(
                        413,
                        "Value for key " + key + " is too large ("
                                + write.value().size() + " > " + rejected.detail() + " bytes, kv.max-value-size)");
            case SESSION_NOT_FOUND -> ConsulSession.invalidSession(operation.session());
            default ->
                operation.verb() == Verb.LOCK
                        ? "failed to lock key " + key + ", lock is already held"
                        : "failed to unlock key " + key + ", lock isn't held, or is held by another session";
        };
    }

    private static @Nullable String unless(boolean condition, String error) {
        return condition ? null : error;
    }

    private static String quote(String text) {
        return ConsulSession.quote(text);
    }
}
