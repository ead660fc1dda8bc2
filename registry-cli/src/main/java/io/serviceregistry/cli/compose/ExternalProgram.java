package io.serviceregistry.cli.compose;

import io.serviceregistry.cli.io.ChildStderrReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** An external program with fixed leading arguments, which can be run repeatedly. */
record ExternalProgram(List<String> baseCommand) {
    /**
     * The result of running an external program.
     *
     * @param out the standard output
     * @param lastErrorLine the last non-blank line of standard error, or the empty string if there is none
     */
    record Result(int exitCode, String out, String lastErrorLine) {}

    ExternalProgram {
        baseCommand = List.copyOf(baseCommand);
    }

    Result run(String... arguments) {
        return runWith(Map.of(), arguments);
    }

    /** Runs the program with additional environment variables and waits for it to exit. */
    Result runWith(Map<String, String> environment, String... arguments) {
        return run(builder -> builder.environment().putAll(environment), arguments);
    }

    private Result run(Consumer<ProcessBuilder> setup, String... arguments) {
        List<String> command = new ArrayList<>(baseCommand);
        command.addAll(List.of(arguments));
        try {
            ProcessBuilder builder = new ProcessBuilder(command);
            setup.accept(builder);
            Process process = builder.start();
            process.getOutputStream().close();
            ChildStderrReader error = new ChildStderrReader(process);
            String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), out, error.await());
        } catch (IOException e) {
            throw new ComposeException("'" + baseCommand.get(0) + "' cannot be run: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ComposeException("interrupted while running '" + String.join(" ", command) + "'");
        }
    }

    /** Runs the program and returns its standard output. Throws {@link ComposeException} if the exit code is not 0. */
    String runChecked(String... arguments) {
        return runCheckedWith(builder -> {}, arguments);
    }

    /** Like {@link #runChecked}, with changes to the process, such as a redirection. */
    String runCheckedWith(Consumer<ProcessBuilder> setup, String... arguments) {
        Result result = run(setup, arguments);
        if (result.exitCode() != 0) {
            throw new ComposeException("'" + String.join(" ", baseCommand) + ' ' + String.join(" ", arguments)
                    + "' exited with code " + result.exitCode() + ": " + result.lastErrorLine());
        }
        return result.out();
    }

    /** Returns true if the program can be started and exits with code 0. */
    boolean succeeds(String... arguments) {
        try {
            return run(arguments).exitCode() == 0;
        } catch (ComposeException e) {
            return false;
        }
    }
}
