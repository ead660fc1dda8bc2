package io.serviceregistry.node.mirror;

/**
 * The reason why a node cannot read from a remote cluster.
 *
 * @param message the cause and the remedy. It contains no secret and no unchecked text from the remote
 */
public record LinkFailure(Kind kind, String message) {
    /** The kinds of failure, named as in {@code registry.v1.MirrorError}. */
    public enum Kind {
        UNREACHABLE,
        TLS,
        UNAUTHENTICATED,
        PERMISSION_DENIED,
        TOO_LARGE,
        REMOTE_UNAVAILABLE,
        PROTOCOL
    }

    /** Returns true if the remote has responded, and does not accept the link's credentials for a namespace. */
    public boolean isDenial() {
        return kind == Kind.UNAUTHENTICATED || kind == Kind.PERMISSION_DENIED;
    }

    /** Returns the failure of a link that has an address of the local cluster. */
    public static LinkFailure ownAddress(String address) {
        return new LinkFailure(
                Kind.PROTOCOL, address + " belongs to this cluster itself; give the addresses of another cluster");
    }
}
