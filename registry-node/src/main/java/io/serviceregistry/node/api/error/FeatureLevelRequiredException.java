package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import java.util.Map;

/** Thrown if a request needs a higher feature level than the cluster has reached. Nothing was proposed to the Raft log. */
public final class FeatureLevelRequiredException extends ApiException {
    private static final long serialVersionUID = 1L;

    public FeatureLevelRequiredException(int required, int present) {
        super(
                ErrorCode.FEATURE_LEVEL_TOO_LOW,
                "the request needs feature level " + required + ", and the cluster is at level " + present
                        + ": a member runs an older version, or the upgrade is not finalized yet",
                Map.of("required_level", Integer.toString(required), "feature_level", Integer.toString(present)));
    }
}
