package io.serviceregistry.node.mirror;

/** Thrown if a mirror rejects data from its remote. The mirror keeps its last complete content. */
public final class MirrorImportException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final LinkFailure.Kind kind;

    public MirrorImportException(LinkFailure.Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    /** Returns the exception for a response that violates the protocol. {@code detail} must not contain unchecked text. */
    public static MirrorImportException invalid(String detail) {
        return new MirrorImportException(
                LinkFailure.Kind.PROTOCOL,
                "the remote sent an invalid response (" + detail
                        + "); check that the address belongs to a registry node, and upgrade this cluster if the remote is newer");
    }

    public LinkFailure failure() {
        return new LinkFailure(kind, String.valueOf(getMessage()));
    }
}
