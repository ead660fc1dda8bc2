package io.serviceregistry.cli;

import io.serviceregistry.cli.command.Installation;
import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.Surroundings;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.time.SystemClock;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The program. {@code bin/registryctl} tells it by system properties what a JVM cannot find out: what was installed with it,
 * how the user called it, and whether a person looks.
 */
public final class Main {
    private Main() {}

    /** Runs one command and exits as it ended. */
    public static void main(String[] args) {
        int exitCode = run(args);
        // Every other command has closed its client. An agent that exits for a restart leaves it open.
        if (!List.of(args).contains("agent")) {
            EventLoops.stop();
        }
        System.exit(exitCode);
    }

    /** Runs one command and returns its exit code. */
    static int run(String... args) {
        Libraries.configure();
        Map<String, String> environment = environment();
        Surroundings surroundings = new Surroundings(
                environment,
                installation(),
                System.getProperty("registryctl.program", "registryctl"),
                Path.of("").toAbsolutePath(),
                Terminal.ofProcess(
                        Boolean.getBoolean("registryctl.tty"),
                        Boolean.getBoolean("registryctl.error-tty"),
                        environment),
                new SystemClock());
        return RegistryCtl.commandLine(surroundings, args).execute(args);
    }

    /** As the user has it: the script gives Java another locale where the user's has no UTF-8. */
    private static Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(System.getenv());
        String locale = System.getProperty("registryctl.lc-all");
        if (locale != null) {
            environment.put("LC_ALL", locale);
        }
        return environment;
    }

    private static @Nullable Installation installation() {
        String nodes = System.getProperty("registryctl.node-jars");
        String localCluster = System.getProperty("registryctl.local-cluster");
        return nodes == null || localCluster == null ? null : new Installation(Path.of(nodes), Path.of(localCluster));
    }
}
