package io.serviceregistry.node.api.error;

/** Thrown if a request needs a higher feature level than the cluster has reached. Nothing was proposed to the Raft log. */
public final class FeatureLevelRequiredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int required;
    private final int present;

    public FeatureLevelRequiredException(int required, int present) {
        super(
                "the request needs feature level " + required + ", and the cluster is at level " + present
                        + ": a member runs an older version, or the upgrade is not finalized yet",
                null,
                false,
                false);
        this.required = required;
        this.present = present;
    }

    /** Returns the feature level that the request needs. */
    public int required() {
        return required;
    }

    /** Returns the cluster's feature level as known to this node. */
    public int present() {
        return present;
    }
}
