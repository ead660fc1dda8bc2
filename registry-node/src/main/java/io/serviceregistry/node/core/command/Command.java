package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state machine command in the Raft log. A command's fingerprint distinguishes a retry from a different request that reuses the request
 * id. Class names match the log schema and appear in the golden files.
 *
 * <p>A command belongs to one domain, which registers its handler and its codec. A test fails if either is missing.
 */
public interface Command extends Fingerprint.Part {
    /** Returns the feature level that this command requires. Below that level it is rejected, because some member may not support it. */
    default int requiredLevel() {
        return FeatureLevel.FIRST;
    }

    /** Returns this command without the fields that a state of the given feature level ignores. */
    default Command asAppliedAt(int featureLevel) {
        return this;
    }

    /** Returns this command without the fields that the receiving node adds, which may differ between the attempts of a request. */
    default Command asRequested() {
        return this;
    }

    /** Returns the permission that the caller needs, or null for a command that only nodes issue. */
    default @Nullable RequiredPermission requiredPermission() {
        return null;
    }

    /** Returns the permissions that the caller needs in addition to {@link #requiredPermission}. */
    default List<RequiredPermission> additionalPermissions() {
        return List.of();
    }

    /**
     * Returns true if this command comes from a node when it is logged without a caller. Otherwise it comes from an anonymous client. A
     * command that needs a permission may return true only if every version that supports it logs its caller.
     */
    default boolean isInternalWithoutCaller() {
        return requiredPermission() == null;
    }

    /** Returns true if this command can only remove data. Such commands may use the reserve of the deduplication table. */
    default boolean isRemoval() {
        return false;
    }
}
