package io.serviceregistry.node.api.error;

/** Thrown if a watch resumes from a revision that this cluster has not reached. A retry will not help. */
public final class RevisionInFutureException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long latest;

    public RevisionInFutureException(long revision, long latest) {
        super(
                "resume.revision is " + revision + ", and the latest revision of this cluster is " + latest,
                null,
                false,
                false);
        this.latest = latest;
    }

    /** Returns the latest revision of the cluster. */
    public long latest() {
        return latest;
    }
}
