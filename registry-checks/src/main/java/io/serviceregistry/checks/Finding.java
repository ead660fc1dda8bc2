package io.serviceregistry.checks;

/**
 * The result of one health check probe.
 *
 * @param output human-readable text, truncated to {@link #MAX_OUTPUT} characters
 */
public record Finding(Health health, String output) {
    /** Maximum output length in code points (at most 1 KB in UTF-8), because the output is replicated and sent to every watcher. */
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
