package io.serviceregistry.checks;

/**
 * The result of one health check probe.
 *
 * @param output human-readable text, truncated to {@link #MAX_OUTPUT} characters
 */
public record ProbeResult(ProbeStatus health, String output) {
    /** Maximum output length in code points (at most 1 KB in UTF-8), because the output is replicated and sent to every watcher. */
    public static final int MAX_OUTPUT = 256;

    public ProbeResult {
        if (output.codePointCount(0, output.length()) > MAX_OUTPUT) {
            output = output.substring(0, output.offsetByCodePoints(0, MAX_OUTPUT));
        }
    }

    public static ProbeResult passing(String output) {
        return new ProbeResult(ProbeStatus.PASSING, output);
    }

    public static ProbeResult warning(String output) {
        return new ProbeResult(ProbeStatus.WARNING, output);
    }

    public static ProbeResult critical(String output) {
        return new ProbeResult(ProbeStatus.CRITICAL, output);
    }
}
