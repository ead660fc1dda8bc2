package io.serviceregistry.cli.local;

import io.serviceregistry.cli.text.ShellWord;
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
 * @param limit the maximum number of restarts within the window, after which the node stays stopped
 * @param window the period in which restarts are counted; a run of this length also resets the backoff
 * @param firstPause the delay before the first restart, in whole seconds; it doubles with each restart
 * @param longestPause the maximum delay before a restart
 */
public record Supervision(int limit, Duration window, Duration firstPause, Duration longestPause) {
    /** The policy of {@code cluster up}: survives occasional crashes, and abandons a crash-looping node within minutes. */
    public static final Supervision DEFAULT =
            new Supervision(10, Duration.ofMinutes(5), Duration.ofSeconds(1), Duration.ofSeconds(8));

    private static final String TEMPLATE = "supervise.sh";

    public Supervision {
        if (limit < 0) {
            throw new IllegalArgumentException("limit: " + limit + " (expected: >= 0)");
        }
    }

    /** Writes the supervisor script that runs the given command under this policy. */
    void write(NodeFolder folder, List<String> command) throws IOException {
        try (InputStream in = Supervision.class.getResourceAsStream(TEMPLATE)) {
            if (in == null) {
                throw new IOException(TEMPLATE + " is missing in the jar");
            }
            String script = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replace("@LIMIT@", Integer.toString(limit))
                    .replace("@WINDOW@", Long.toString(window.toSeconds()))
                    .replace("@FIRST@", Long.toString(firstPause.toSeconds()))
                    .replace("@LONGEST@", Long.toString(longestPause.toSeconds()))
                    .replace("@FOLDER@", ShellWord.of(folder.root()))
                    .replace("@COMMAND@", command.stream().map(ShellWord::of).collect(Collectors.joining(" ")));
            Files.writeString(folder.supervisor(), script);
        }
    }
}
