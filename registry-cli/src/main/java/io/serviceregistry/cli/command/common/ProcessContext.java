package io.serviceregistry.cli.command.common;

import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.time.CliClock;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The environment in which {@code registryctl} runs. It is injected, so that tests can replace it.
 *
 * @param environment the environment variables
 * @param installation the installation directories, or null if they are unknown
 * @param program the program name as the user typed it, used in suggested commands
 * @param workingDirectory the base of relative paths
 * @param terminal the destination of all output
 * @param clock the time source
 */
public record ProcessContext(
        Map<String, String> environment,
        @Nullable InstallationPaths installation,
        String program,
        Path workingDirectory,
        Terminal terminal,
        CliClock clock) {
    public ProcessContext {
        environment = Map.copyOf(environment);
    }

    /** Returns the value of an environment variable, or empty if it is unset or blank. */
    Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }
}
