package io.serviceregistry.node.protocol.consul.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.api.validation.LockAndKeyValidator;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyOperation.Type;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parsed body of {@code PUT /v1/txn}. Immutable. */
record ConsulTransaction(List<Operation> operations) {
    /** Consul's limit. Each operation needs at most one condition and one write in the log. */
    static final int MAX_OPERATIONS = KeyTransaction.MAX_OPERATIONS / 2;

    /** The KV verbs of Consul, each with the write that it performs, if any. */
    enum Verb {
        SET(Type.SET),
        CAS(Type.SET),
        LOCK(Type.ACQUIRE),
        UNLOCK(Type.RELEASE),
        DELETE(Type.DELETE),
        DELETE_CAS(Type.DELETE),
        DELETE_TREE(Type.DELETE_PREFIX),
        GET(null),
        GET_OR_EMPTY(null),
        GET_TREE(null),
        CHECK_INDEX(null),
        CHECK_SESSION(null),
        CHECK_NOT_EXISTS(null),
        UNKNOWN(null);

        private final @Nullable Type write;

        Verb(@Nullable Type write) {
            this.write = write;
        }

        boolean isOnPrefix() {
            return this == GET_TREE || this == DELETE_TREE;
        }

        /** Returns true if the verb succeeds in every state, and returns no stored value. */
        boolean isUnconditional() {
            return this == SET || this == DELETE || this == DELETE_TREE;
        }

        private static Verb of(String text) {
            return Stream.of(values())
                    .filter(verb -> verb.name()
                            .toLowerCase(Locale.ROOT)
                            .replace('_', '-')
                            .equals(text))
                    .findAny()
                    .orElse(UNKNOWN);
        }
    }

    /** One KV operation. {@code verbText} and {@code session} are as the client wrote them. */
    record Operation(
            Verb verb, String verbText, QualifiedName key, ByteValue value, long flags, long index, String session) {
        /** Returns the write of this operation, without its condition. */
        Optional<KeyOperation> findWrite() {
            return Optional.ofNullable(verb.write).map(type -> switch (type) {
                case SET -> new KeyOperation(type, key.name(), value, flags, 0);
                case ACQUIRE, RELEASE -> new KeyOperation(type, key.name(), value, flags, ConsulSession.id(session));
                default -> KeyOperation.of(type, key.name(), 0);
            });
        }

        RequiredPermission permission() {
            return RequiredPermission.of(
                    verb.write == null ? AccessVerb.KV_READ : AccessVerb.KV_WRITE,
                    verb.isOnPrefix() ? AccessScope.ofPrefix(key) : AccessScope.ofName(key));
        }
    }

    static ConsulTransaction parse(String namespace, JsonNode body) {
        if (body.isMissingNode()) {
            throw ConsulApiException.invalid("Failed to parse body: it is empty (expected: an array of operations)");
        }
        if (body.isArray() && body.size() > MAX_OPERATIONS) {
            throw new ConsulApiException(
                    413, "Transaction contains too many operations (" + body.size() + " > " + MAX_OPERATIONS + ')');
        }
        List<Operation> operations = new ArrayList<>();
        for (ConsulJsonObject element : ConsulJsonObject.list("body", body, ConsulJsonObject::new)) {
            if (Stream.of("Node", "Service", "Check", "Session").anyMatch(element::isPresent)) {
                throw ConsulApiException.invalid(
                        "Only the KV operations of a transaction are supported by this registry");
            }
            if (element.isPresent("KV")) {
                operations.add(operation(namespace, element.object("KV")));
            }
            element.requireAllRead();
        }
        long bytes = operations.stream()
                .mapToLong(operation -> operation.value().size())
                .sum();
        if (bytes > LockAndKeyValidator.MAX_TRANSACTION_BYTES) {
            throw new ConsulApiException(
                    413,
                    "Cumulative size of key data is too large (" + bytes + " > "
                            + LockAndKeyValidator.MAX_TRANSACTION_BYTES + " bytes)");
        }
        return new ConsulTransaction(List.copyOf(operations));
    }

    /** Parses an unsigned 64-bit number, which Consul uses for flags and indexes. */
    static long unsigned(String field, String text) {
        if (!text.matches("[0-9]{1,20}") || new BigInteger(text).bitLength() > Long.SIZE) {
            throw ConsulApiException.invalid("Invalid " + field + ": " + MessageEscaper.quote(text)
                    + " (expected: a number of 0..18446744073709551615)");
        }
        return Long.parseUnsignedLong(text);
    }

    boolean isReadOnly() {
        return operations.stream().allMatch(operation -> operation.verb().write == null);
    }

    private static Operation operation(String namespace, ConsulJsonObject json) {
        Operation operation = new Operation(
                Verb.of(json.text("Verb")),
                json.text("Verb"),
                LockAndKeyValidator.prefix("Key", new QualifiedName(namespace, json.text("Key"))),
                value(json.text("Value")),
                number(json, "Flags"),
                number(json, "Index"),
                json.text("Session"));
        json.requireAllRead();
        return operation;
    }

    private static long number(ConsulJsonObject json, String field) {
        return json.isPresent(field) ? unsigned(field, json.value(field).toString()) : 0;
    }

    /** Decodes a value. Like Go, ignores the line breaks that the {@code base64} command inserts. The error omits the value. */
    private static ByteValue value(String base64) {
        String text = base64.replace("\r", "").replace("\n", "");
        try {
            // Without the padding rule, most plain text would be accepted, and stored as other bytes.
            if (text.length() % 4 == 0) {
                return ByteValue.wrap(Base64.getDecoder().decode(text));
            }
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw ConsulApiException.invalid(
                "Failed to parse body: illegal base64 data in Value (expected: standard Base64 with padding)");
    }
}
