package io.serviceregistry.node.mirror;

import io.serviceregistry.node.core.catalog.InstanceKey;
import org.pcollections.TreePMap;

/**
 * The complete state of a mirror at one revision of its remote, from which the import can continue. Immutable.
 *
 * @param credentials a digest of the credentials with which the content was read. Other credentials may see other services.
 *     It is empty if the mirror was emptied
 * @param retainedUntilNanos the instances of the content that the remote has lost, and the monotonic time at which each is removed
 * @param firstResumableRevision see {@link MirrorView}
 */
public record MirrorCheckpoint(
        RemotePosition position,
        MirrorContent content,
        String credentials,
        TreePMap<InstanceKey, Long> retainedUntilNanos,
        long firstResumableRevision) {}
