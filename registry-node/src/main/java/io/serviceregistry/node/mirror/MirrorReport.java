package io.serviceregistry.node.mirror;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The status of one mirror, for operators.
 *
 * @param clusterId the configured id of the remote cluster, or empty if the mirror has never been synchronized
 * @param ageMillis an upper bound on the age, or empty if it is unknown
 * @param address the address of the remote node that the mirror follows, or empty if it follows none
 * @param failure the current failure, or null if there is none
 * @param roundTripMillis the duration of the last successful call to the remote, or empty if there was none
 * @param snapshots the number of complete snapshots that the mirror has received since the node started
 */
public record MirrorReport(
        String remoteName,
        String namespace,
        State state,
        String clusterId,
        long revision,
        OptionalLong ageMillis,
        int instances,
        String address,
        @Nullable LinkFailure failure,
        OptionalLong roundTripMillis,
        long snapshots) {
    /** The states of a mirror, named as in {@code registry.v1.MirrorState}. */
    public enum State {
        SYNCING,
        FRESH,
        STALE
    }
}
