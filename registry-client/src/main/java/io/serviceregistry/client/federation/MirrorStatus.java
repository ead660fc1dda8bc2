package io.serviceregistry.client.federation;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The status of one node's mirror of a remote namespace.
 *
 * @param namespace the mirrored namespace
 * @param state whether the mirror is synchronized and fresh
 * @param clusterId the id of the remote cluster, or empty if the mirror has never been synchronized
 * @param revision the revision of the remote cluster that the mirror has reached
 * @param age an upper bound on the age of the mirror, or null if it is unknown
 * @param instances the number of mirrored instances
 * @param address the address of the remote node that the mirror is connected to, or empty if there is none
 * @param error the reason why the mirror does not follow its remote, or null if it does
 * @param errorMessage the cause of that error and its remedy, or empty if there is none
 * @param roundTrip the duration of the last successful call to the remote, or null if there was none
 */
public record MirrorStatus(
        String namespace,
        State state,
        String clusterId,
        long revision,
        @Nullable Duration age,
        int instances,
        String address,
        @Nullable ErrorKind error,
        String errorMessage,
        @Nullable Duration roundTrip) {

    /** The state of a mirror. */
    public enum State {
        /** The mirror has never been synchronized, and cannot be read. */
        SYNCING,
        /** The age of the mirror is within the node's {@code federation.stale-after}. */
        FRESH,
        /** The mirror is older, or its age is unknown. It is still served. */
        STALE,
        /** A state added in a newer registry version than this client library supports. */
        UNRECOGNIZED
    }

    /** The reason why a mirror does not follow its remote cluster. */
    public enum ErrorKind {
        /** No address of the remote could be resolved or connected to, or none responded in time. */
        UNREACHABLE,
        /** The TLS handshake failed, or only one side uses TLS. */
        TLS,
        /** The remote rejected the token. */
        UNAUTHENTICATED,
        /** The token does not permit discovery in the namespace. */
        PERMISSION_DENIED,
        /** The remote has more instances than the limit allows. */
        TOO_LARGE,
        /** The remote is reachable, but is not ready or has no quorum. */
        REMOTE_UNAVAILABLE,
        /** The address does not belong to another registry cluster, or the remote sent an invalid response. */
        PROTOCOL,
        /** A reason added in a newer registry version than this client library supports. */
        UNRECOGNIZED
    }
}
