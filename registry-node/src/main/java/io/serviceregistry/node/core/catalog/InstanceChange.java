package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Change;
import org.jspecify.annotations.Nullable;

/**
 * The state of one instance before and after a command.
 *
 * @param before null if the instance did not exist
 * @param after null if the instance was removed
 */
public record InstanceChange(
        InstanceKey key,
        @Nullable InstanceView before,
        @Nullable InstanceView after,
        ChangeReason reason) implements Change {}
