package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.time.CliClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a {@code registryctl} command on a background thread of the test JVM. */
public final class RunningCommand implements AutoCloseable {
    private final RecordingTerminal printed = new RecordingTerminal();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final Thread thread;

    public RunningCommand(CliClock clock, List<String> arguments) {
        this(Map.of(), clock, arguments);
    }

    public RunningCommand(Map<String, String> environment, CliClock clock, List<String> arguments) {
        ProcessContext context =
                new ProcessContext(environment, null, "registryctl", Path.of(""), printed.terminal(), clock);
        thread = new Thread(
                () -> exitCode.complete(RegistryCtl.commandLine(context).execute(arguments.toArray(String[]::new))),
                "registryctl");
        thread.start();
    }

    public RecordingTerminal printed() {
        return printed;
    }

    public int awaitExit() {
        return exitCode.orTimeout(2, TimeUnit.MINUTES).join();
    }

    @Override
    public void close() {
        thread.interrupt();
        awaitExit();
    }
}
