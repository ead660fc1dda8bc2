package io.serviceregistry.client.internal.lease;

import java.util.Objects;

/**
 * What a deregistration reports about the end of an instance.
 *
 * @param reason the text for the change history, or empty
 */
public record Departure(String reason, boolean crashed) {
    static final Departure PLANNED = new Departure("", false);

    /** A node keeps 255 characters, each of which may take two chars. More could only make the request too large. */
    private static final int MAX_REASON_CHARS = 510;

    public Departure {
        Objects.requireNonNull(reason, "reason");
        reason = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
    }

    public static Departure crash(String reason) {
        return new Departure(reason, true);
    }
}
