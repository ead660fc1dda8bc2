package io.serviceregistry.cli.command.job;

import io.serviceregistry.cli.command.common.SignalHandlers;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Starts the job as a child of this JVM, on systems where {@link ShellJobLauncher} is not available. Cannot report SIGQUIT. */
final class JvmJobLauncher implements JobLauncher {
    @Override
    public void listen(Listener listener) {
        // Java does not reveal the sender of a signal. In a terminal, these two usually come from the terminal.
        boolean terminal = Boolean.getBoolean("registryctl.tty") || Boolean.getBoolean("registryctl.error-tty");
        for (JobSignal signal : JobSignal.values()) {
            boolean toGroup = terminal && (signal == JobSignal.INT || signal == JobSignal.WINCH);
            SignalHandlers.handle(signal.name(), () -> listener.received(signal, toGroup));
        }
    }

    @Override
    public StartedJob start(List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().remove("LC_ALL");
        builder.environment().putAll(variables);
        Process process = builder.start();
        return new StartedJob(process.pid(), process.onExit().thenApply(Process::exitValue));
    }
}
