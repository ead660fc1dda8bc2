package io.serviceregistry.client;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A weak identity map for the values that a released record cannot get as components. Thread-safe. */
final class RecordAttachments<V> {
    private final Map<Reference<?>, V> attached = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    V getOrDefault(Record owner, V absent) {
        try {
            return attached.isEmpty() ? absent : attached.getOrDefault(new IdentityKey(owner, null), absent);
        } finally {
            Reference.reachabilityFence(owner);
        }
    }

    /** Attaches a value to a new record, unless it is the one that stands for absence, and returns the record. */
    <R extends Record> R with(R owner, V value, V absent) {
        if (!value.equals(absent)) {
            put(owner, value);
        }
        return owner;
    }

    void put(Record owner, V value) {
        for (Reference<?> key = collected.poll(); key != null; key = collected.poll()) {
            attached.remove(key);
        }
        attached.put(new IdentityKey(owner, collected), value);
    }

    private static final class IdentityKey extends WeakReference<Object> {
        private final int hash;

        IdentityKey(Object owner, @Nullable ReferenceQueue<Object> queue) {
            super(owner, queue);
            this.hash = System.identityHashCode(owner);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object owner = get();
            return this == other || (owner != null && other instanceof IdentityKey key && key.refersTo(owner));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
