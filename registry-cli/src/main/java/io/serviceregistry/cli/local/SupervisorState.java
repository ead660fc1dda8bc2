package io.serviceregistry.cli.local;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * The state of a node's supervisor since registryctl last started the node.
 *
 * @param count the number of restarts
 * @param lastExitCode the node's last exit code, or the empty string if it has not exited
 * @param gaveUp whether the supervisor stopped restarting the node because it exited too often
 */
public record SupervisorState(int count, String lastExitCode, boolean gaveUp) {
    /** Reads the supervisor's state file. Returns empty if it is missing or malformed. */
    static Optional<SupervisorState> read(Path file) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file)));
            return Optional.of(new SupervisorState(
                    Integer.parseInt(properties.getProperty("restarts", "")),
                    properties.getProperty("last-exit-code", ""),
                    Boolean.parseBoolean(properties.getProperty("gave-up"))));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
