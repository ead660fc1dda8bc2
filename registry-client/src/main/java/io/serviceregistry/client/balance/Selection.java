package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import java.util.List;
import java.util.Objects;

/**
 * The result of one load balancer {@link Stage}: the remaining instances and the reason.
 *
 * @param instances the remaining instances, in their original order
 * @param verdict a short, stable label of the decision, for metrics and alerts
 * @param detail a human-readable explanation with the numbers behind the decision
 */
public record Selection(List<Instance> instances, String verdict, String detail) {

    public Selection {
        instances = List.copyOf(instances);
        Objects.requireNonNull(verdict, "verdict");
        Objects.requireNonNull(detail, "detail");
    }

    /** Returns a summary for logs, with the number of instances instead of the instances. */
    @Override
    public String toString() {
        return verdict + ", leaving " + instances.size() + ": " + detail;
    }
}
