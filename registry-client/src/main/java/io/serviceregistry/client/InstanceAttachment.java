package io.serviceregistry.client;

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
    private static final RecordAttachments<InstanceAttachment> ATTACHED = new RecordAttachments<>();

    static InstanceAttachment of(Instance instance) {
        return ATTACHED.getOrDefault(instance, NONE);
    }

    void attachTo(Instance instance) {
        ATTACHED.put(instance, this);
    }
}
