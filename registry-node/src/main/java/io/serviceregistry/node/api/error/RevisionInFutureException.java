package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if a watch resumes from a revision that this cluster has not reached. A retry will not help. */
public final class RevisionInFutureException extends ApiException {
    private static final long serialVersionUID = 1L;

    public RevisionInFutureException(long revision, long latest) {
        super(
                ErrorCode.REVISION_IN_FUTURE,
                "resume.revision is " + revision + ", and the latest revision of this cluster is " + latest,
                latest);
    }
}
