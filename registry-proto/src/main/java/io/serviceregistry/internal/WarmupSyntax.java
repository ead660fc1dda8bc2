package io.serviceregistry.internal;

import java.util.Map;

/**
 * The metadata entry with which an instance declares its warm-up. Metadata is used because every protocol, release and feature level accepts
 * it. Apply parses the entry, so changing these rules requires a new feature level.
 */
public final class WarmupSyntax {
    public static final String KEY = "registry-warmup-millis";

    /** One hour. A longer reduction of traffic is the job of a weight override. */
    public static final long MAX_MILLIS = 3_600_000;

    private static final int MAX_DIGITS = 7;

    private WarmupSyntax() {}

    /** Returns the declared duration, which is 0 if there is no entry, or -1 if the entry is invalid. */
    public static long millis(Map<String, String> metadata) {
        String text = metadata.get(KEY);
        if (text == null) {
            return 0;
        }
        if (text.isEmpty() || text.length() > MAX_DIGITS || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return -1;
        }
        long millis = Long.parseLong(text);
        return millis <= MAX_MILLIS ? millis : -1;
    }
}
