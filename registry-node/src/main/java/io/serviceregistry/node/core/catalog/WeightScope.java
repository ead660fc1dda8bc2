package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Comparator;

/**
 * The target of a weight override: one instance, or the instances of a service that match a selector.
 *
 * @param instanceId empty if the selector applies
 * @param selector the canonical text of a selector; empty for one instance or the whole service
 */
public record WeightScope(ServiceKey service, String instanceId, String selector)
        implements Comparable<WeightScope>, Fingerprint.Part {
    private static final Comparator<WeightScope> ORDER = Comparator.comparing(WeightScope::service)
            .thenComparing(WeightScope::instanceId)
            .thenComparing(WeightScope::selector);

    public boolean hasSelector() {
        return !selector.isEmpty();
    }

    /** Returns the instance or the service that contains all instances of this scope. */
    public OverrideScope enclosing() {
        return instanceId.isEmpty()
                ? OverrideScope.of(service)
                : OverrideScope.of(new InstanceKey(service, instanceId));
    }

    @Override
    public int compareTo(WeightScope other) {
        return ORDER.compare(this, other);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(service).add(instanceId).add(selector);
    }

    @Override
    public String toString() {
        return enclosing() + (hasSelector() ? " where " + selector : "");
    }
}
