package io.serviceregistry.cli;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.VersionCliCommand;
import io.serviceregistry.cli.command.common.InstallationPaths;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.time.SystemCliClock;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * The entry point of {@code registryctl}. The launcher {@code bin/registryctl} passes system properties for facts that the JVM cannot
 * detect: the installation paths, the program name as typed, and whether the output is a terminal.
 */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        System.exit(run(args));
    }

    /** Runs one command and returns its exit code. */
    static int run(String... args) {
        if (args.length == 1 && (args[0].equals("--version") || args[0].equals("-V"))) {
            Terminal.ofProcess(false, false, Map.of()).print(VersionCliCommand.line()); // picocli would double the time
            return 0;
        }
        CliLibrarySettings.configure();
        LibraryPreloader libraries = LibraryPreloader.start();
        Map<String, String> environment = environment();
        ProcessContext context = new ProcessContext(
                environment,
                installation(),
                System.getProperty("registryctl.program", "registryctl"),
                Path.of("").toAbsolutePath(),
                Terminal.ofProcess(
                        Boolean.getBoolean("registryctl.tty"),
                        Boolean.getBoolean("registryctl.error-tty"),
                        environment),
                new SystemCliClock());
        // A script that captures or pipes the output must not be stopped by a question.
        if (Stream.of("input-tty", "tty", "error-tty").allMatch(name -> Boolean.getBoolean("registryctl." + name))) {
            context.terminal().acceptAnswersFrom(System.in);
        }
        CommandLine commandLine = RegistryCtl.commandLine(context, args);
        libraries.finish();
        return commandLine.execute(args);
    }

    /** Returns the user's environment. Restores {@code LC_ALL}, which the launcher overrides if the user's locale is not UTF-8. */
    private static Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(System.getenv());
        String locale = System.getProperty("registryctl.lc-all");
        if (locale != null) {
            environment.put("LC_ALL", locale);
        }
        return environment;
    }

    private static @Nullable InstallationPaths installation() {
        String nodes = System.getProperty("registryctl.node-jars");
        String localCluster = System.getProperty("registryctl.local-cluster");
        return nodes == null || localCluster == null
                ? null
                : new InstallationPaths(Path.of(nodes), Path.of(localCluster));
    }
}
