package io.serviceregistry.cli.local;

import io.serviceregistry.internal.ShellQuoting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The policy for restarting a local node that exits unexpectedly. A shell script supervises each node, because it needs about one megabyte
 * of memory, where a JVM would need a hundred.
 *
 * @param maxRestarts the maximum number of restarts within the window, after which the node stays stopped
 * @param window the period in which restarts are counted; a run of this length also resets the backoff
 * @param initialBackoff the delay before the first restart, in whole seconds; it doubles with each restart
 * @param maxBackoff the maximum delay before a restart
 */
public record RestartPolicy(int maxRestarts, Duration window, Duration initialBackoff, Duration maxBackoff) {
    /** The policy of {@code cluster up}: survives occasional crashes, and abandons a crash-looping node within minutes. */
    public static final RestartPolicy DEFAULT =
            new RestartPolicy(10, Duration.ofMinutes(5), Duration.ofSeconds(1), Duration.ofSeconds(8));

    private static final String TEMPLATE = "supervise.sh";

    public RestartPolicy {
        if (maxRestarts < 0) {
            throw new IllegalArgumentException("limit: " + maxRestarts + " (expected: >= 0)");
        }
    }

    /** Writes the supervisor script that runs the given command under this policy. */
    void writeScript(LocalNodePaths folder, List<String> command) throws IOException {
        try (InputStream in = RestartPolicy.class.getResourceAsStream(TEMPLATE)) {
            if (in == null) {
                throw new IOException(TEMPLATE + " is missing in the jar");
            }
            String script = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("@LIMIT@", Integer.toString(maxRestarts))
                    .replace("@WINDOW@", Long.toString(window.toSeconds()))
                    .replace("@FIRST@", Long.toString(initialBackoff.toSeconds()))
                    .replace("@LONGEST@", Long.toString(maxBackoff.toSeconds()))
                    .replace("@FOLDER@", ShellQuoting.quote(folder.root()))
                    .replace(
                            "@COMMAND@",
                            command.stream().map(ShellQuoting::quote).collect(Collectors.joining(" ")));
            Files.writeString(folder.supervisor(), script);
        }
    }
}
