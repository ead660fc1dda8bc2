package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.SessionSpec;
import java.util.List;

/** Validates the names of locks, sessions and keys, and their commands. Each method returns the normalized value or throws {@link FieldValidationException}. */
public final class LockAndKeyValidator {
    public static final int MAX_NAME_BYTES = 512;

    /** Keys are often generated paths, so they may be longer than other names. */
    public static final int MAX_KEY_BYTES = 1_024;

    /** Maximum total size of the values of a transaction, which must fit into one log entry. */
    public static final int MAX_TRANSACTION_BYTES = 512 << 10;

    private static final int MAX_LOCK_VALUE_BYTES = 512;
    public static final int MAX_ATTRIBUTES_BYTES = 2_048;

    /** Consul's maximum lock delay. */
    private static final long MAX_LOCK_DELAY_MILLIS = 60_000;

    /** Consul doubles its maximum TTL of one day. */
    private static final long MAX_TTL_MILLIS = 2 * 86_400_000L;

    private LockAndKeyValidator() {}

    /** Validates the name of a lock or session, and applies the default namespace. */
    public static QualifiedName name(String field, QualifiedName name) {
        return nonEmpty(field, name, MAX_NAME_BYTES);
    }

    /** Validates a key, and applies the default namespace. */
    public static QualifiedName key(String field, QualifiedName key) {
        return nonEmpty(field, key, MAX_KEY_BYTES);
    }

    /** Validates a prefix of keys or names, which may be empty, and applies the default namespace. */
    public static QualifiedName prefix(String field, QualifiedName prefix) {
        return qualified(field, prefix, MAX_KEY_BYTES);
    }

    public static long sessionId(long id) {
        return FieldValidator.number("session_id", id, 1, Long.MAX_VALUE);
    }

    public static String lockValue(String value) {
        return FieldValidator.text("value", value, MAX_LOCK_VALUE_BYTES);
    }

    public static SessionSpec session(SessionSpec spec) {
        return new SessionSpec(
                name("name", spec.name()),
                FieldValidator.number("ttl_millis", spec.ttlMillis(), 0, MAX_TTL_MILLIS),
                spec.deleteKeys(),
                FieldValidator.number("lock_delay_millis", spec.lockDelayMillis(), 0, MAX_LOCK_DELAY_MILLIS),
                FieldValidator.text("attributes", spec.attributes(), MAX_ATTRIBUTES_BYTES));
    }

    public static KeyTransaction transaction(String namespace, List<KeyOperation> operations) {
        FieldValidator.number("operations", operations.size(), 1, KeyTransaction.MAX_OPERATIONS);
        long bytes = 0;
        for (KeyOperation operation : operations) {
            QualifiedName key = new QualifiedName(namespace, operation.key());
            String field = operation.type() == KeyOperation.Type.CHECK_LOCK ? "lock" : "key";
            var unused = operation.type().isOnPrefix() ? prefix(field, key) : key(field, key);
            bytes += operation.value().size();
        }
        if (bytes > MAX_TRANSACTION_BYTES) {
            throw FieldValidationException.describing(
                    "value", bytes + " bytes", "at most " + MAX_TRANSACTION_BYTES + " bytes in one request");
        }
        return new KeyTransaction(InstanceValidator.namespace("namespace", namespace), operations);
    }

    /** Validates the text of a name. Control characters and U+FFFF are reserved as separators and as the bound of a prefix. */
    static String text(String field, String name) {
        return text(field, name, MAX_NAME_BYTES);
    }

    private static String text(String field, String name, int maxBytes) {
        FieldValidator.text(field, name, maxBytes);
        if (!FieldValidator.consistsOf(
                name, character -> !Character.isISOControl(character) && character != Character.MAX_VALUE)) {
            throw new FieldValidationException(field, name, "text without control characters");
        }
        return name;
    }

    private static QualifiedName nonEmpty(String field, QualifiedName name, int maxBytes) {
        if (name.name().isEmpty()) {
            throw FieldValidationException.describing(field, "empty", "1.." + maxBytes + " bytes");
        }
        return qualified(field, name, maxBytes);
    }

    private static QualifiedName qualified(String field, QualifiedName name, int maxBytes) {
        return new QualifiedName(
                InstanceValidator.namespace("namespace", name.namespace()), text(field, name.name(), maxBytes));
    }
}
