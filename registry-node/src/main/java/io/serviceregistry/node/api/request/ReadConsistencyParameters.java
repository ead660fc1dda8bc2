package io.serviceregistry.node.api.request;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.FieldValidator;

/**
 * The consistency that a caller requests for a read, before validation.
 *
 * @param minRevision the revision to wait for with AT_LEAST; must otherwise be 0
 * @param maxAgeMillis the maximum staleness with LOCAL, or 0 for no limit; must otherwise be 0
 */
public record ReadConsistencyParameters(Level level, long minRevision, long maxAgeMillis) {
    /** The consistency level of a read. */
    public enum Level {
        /** The response reflects every write that any node acknowledged before the read arrived. */
        LINEARIZABLE,
        /** The response reflects at least a given revision. */
        AT_LEAST,
        /** The response comes from this node's current state, which may be stale. */
        LOCAL
    }

    public static final ReadConsistencyParameters LINEARIZABLE =
            new ReadConsistencyParameters(Level.LINEARIZABLE, 0, 0);

    public static final ReadConsistencyParameters LOCAL = new ReadConsistencyParameters(Level.LOCAL, 0, 0);

    /** Returns true if the caller sets no bound on the age of the response. */
    public boolean acceptsUnknownAge() {
        return level == Level.LOCAL && maxAgeMillis == 0;
    }

    /** Validates the read options. {@code path} is their field path in error messages. */
    public void check(String path) {
        if (level != Level.AT_LEAST && minRevision != 0) {
            throw new FieldValidationException(
                    path + ".min_revision",
                    Long.toUnsignedString(minRevision),
                    "absent unless consistency is AT_LEAST");
        }
        if (level != Level.LOCAL && maxAgeMillis != 0) {
            throw new FieldValidationException(
                    path + ".max_age_millis",
                    Long.toUnsignedString(maxAgeMillis),
                    "absent unless consistency is LOCAL");
        }
        FieldValidator.number(path + ".min_revision", minRevision, 0, Long.MAX_VALUE);
        FieldValidator.number(path + ".max_age_millis", maxAgeMillis, 0, Long.MAX_VALUE);
    }
}
