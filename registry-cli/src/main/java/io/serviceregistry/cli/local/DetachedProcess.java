package io.serviceregistry.cli.local;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Starts background processes that outlive registryctl and its terminal. */
final class DetachedProcess {
    private static final List<Path> SETSID = List.of(Path.of("/usr/bin/setsid"), Path.of("/bin/setsid"));
    private static final File DEV_NULL = new File("/dev/null");

    private DetachedProcess() {}

    /** Starts a command in the given working directory and writes its pid file, without waiting for it. */
    static void start(
            List<String> command,
            Map<String, String> variables,
            Path folder,
            Redirect output,
            Redirect errors,
            Path pidFile)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(detachPrefix().stream(), command.stream()).toList())
                .directory(folder.toFile())
                .redirectInput(Redirect.from(DEV_NULL))
                .redirectOutput(output)
                .redirectError(errors);
        builder.environment().putAll(variables);
        Process process = builder.start();
        // already exited: EPOCH matches no process
        Instant started = process.info().startInstant().orElse(Instant.EPOCH);
        new PidFile(process.pid(), started, PidFile.ticksOf(process.pid())).write(pidFile);
    }

    /** Returns the setsid or nohup prefix that shields a process from Ctrl-C and from a closed terminal. Both keep the pid. */
    private static List<String> detachPrefix() {
        return Stream.concat(SETSID.stream(), Stream.of(Path.of("/usr/bin/nohup")))
                .filter(Files::isExecutable)
                .findFirst()
                .map(program -> List.of(program.toString()))
                .orElse(List.of());
    }
}
