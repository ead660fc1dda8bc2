package io.serviceregistry.client;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The values of an {@link Instance} that are not among its components. A new component would break the record patterns of applications, and a
 * wrapper would need a second version of every response, event and balancer stage.
 *
 * <p>They are kept in a weak identity map, which has entries only for instances with a weight override or a warm-up. An entry is added before
 * its instance is published, and never changes. Thread-safe.
 */
record InstanceAttachment(int declaredWeight, @Nullable Warmup warmup) {
    private static final InstanceAttachment NONE = new InstanceAttachment(0, null);
    private static final Map<Reference<?>, InstanceAttachment> ATTACHED = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Instance> COLLECTED = new ReferenceQueue<>();

    static InstanceAttachment of(Instance instance) {
        try {
            return ATTACHED.isEmpty() ? NONE : ATTACHED.getOrDefault(new IdentityKey(instance, null), NONE);
        } finally {
            Reference.reachabilityFence(instance);
        }
    }

    void attachTo(Instance instance) {
        for (Reference<?> key = COLLECTED.poll(); key != null; key = COLLECTED.poll()) {
            ATTACHED.remove(key);
        }
        ATTACHED.put(new IdentityKey(instance, COLLECTED), this);
    }

    private static final class IdentityKey extends WeakReference<Instance> {
        private final int hash;

        IdentityKey(Instance instance, @Nullable ReferenceQueue<Instance> queue) {
            super(instance, queue);
            this.hash = System.identityHashCode(instance);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Instance instance = get();
            return this == other || (instance != null && other instanceof IdentityKey key && key.refersTo(instance));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
