package io.serviceregistry.client;

import java.util.List;
import java.util.Objects;

/**
 * The transition of a {@link ServiceView} from one snapshot to the next.
 *
 * @param previous the snapshot before the change
 * @param current the snapshot after the change
 * @param events the changes that turn the instances of {@code previous} into those of {@code current}; empty if only the source or the
 *     revision changed. After a full resync they are the computed difference, and removals have the reason {@link ChangeReason#UNTOLD}
 */
public record ViewChange(ServiceSnapshot previous, ServiceSnapshot current, List<InstanceEvent> events) {

    public ViewChange {
        Objects.requireNonNull(previous, "previous");
        Objects.requireNonNull(current, "current");
        events = List.copyOf(events);
    }
}
