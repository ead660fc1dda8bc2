package io.serviceregistry.checks;

/**
 * What one probe has found.
 *
 * @param output for people; cut to {@link #MAX_OUTPUT} characters
 */
public record Finding(Health health, String output) {
    /** At most 1 KB in UTF-8: an output goes into the log, and to every watcher. */
    public static final int MAX_OUTPUT = 256;

    public Finding {
        if (output.codePointCount(0, output.length()) > MAX_OUTPUT) {
            output = output.substring(0, output.offsetByCodePoints(0, MAX_OUTPUT));
        }
    }

    public static Finding passing(String output) {
        return new Finding(Health.PASSING, output);
    }

    public static Finding warning(String output) {
        return new Finding(Health.WARNING, output);
    }

    public static Finding critical(String output) {
        return new Finding(Health.CRITICAL, output);
    }
}
