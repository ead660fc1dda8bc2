package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * One condition or write of a key-value transaction.
 *
 * @param key the key, key prefix or lock name, depending on the type
 * @param argument a revision, fencing token or session id, depending on the type
 */
public record KeyOperation(Type type, String key, ByteValue value, long flags, long argument)
        implements Fingerprint.Part {
    /** The kinds of conditions and writes. Their numbers are stored in the log. */
    public enum Type {
        /** Requires that the key was last modified at the given revision, or is absent if that is 0. */
        CHECK_REVISION(1),
        /** Requires that no key with the prefix was written or deleted after the given revision, before this transaction. */
        CHECK_PREFIX_UNCHANGED(2),
        /** Requires that the lock is held with the given fencing token. */
        CHECK_LOCK(3),
        /** Requires that the key exists and is attached to the given session. */
        CHECK_SESSION(4),
        /** Writes the key, and attaches it to the given session, or to none if that is 0. A locked key keeps its holder. */
        PUT(5),
        /** Consul's {@code set}: writes the key if that changes it, and keeps its session. May reset its lock index. */
        SET(6),
        /** Consul's {@code lock}: writes the key and attaches it to the given session, unless another session or a lock delay holds it. */
        ACQUIRE(7),
        /** Consul's {@code unlock}: writes and detaches the key, if it is attached to the given session. */
        RELEASE(8),
        DELETE(9),
        DELETE_PREFIX(10);

        private final int number;

        Type(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }

        public boolean isCondition() {
            return number < PUT.number;
        }

        /** Returns true if the operation's key is a prefix. */
        public boolean isOnPrefix() {
            return this == CHECK_PREFIX_UNCHANGED || this == DELETE_PREFIX;
        }
    }

    /** Returns a condition or a deletion, which has no value. */
    public static KeyOperation of(Type type, String key, long argument) {
        return new KeyOperation(type, key, ByteValue.EMPTY, 0, argument);
    }

    KeyOperation withFlags(long newFlags) {
        return new KeyOperation(type, key, value, newFlags, argument);
    }

    /** Returns the session on whose behalf this operation writes, or 0 if there is none. */
    public long sessionId() {
        return type == Type.PUT || type == Type.ACQUIRE || type == Type.RELEASE ? argument : 0;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(type.number()).add(key).add(value).add(flags).add(argument);
    }
}
