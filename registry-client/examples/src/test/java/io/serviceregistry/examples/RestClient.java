package io.serviceregistry.examples;

import io.serviceregistry.testkit.ServerProcess;
import io.serviceregistry.testkit.SystemCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A running example client in a language other than Java. */
record RestClient(Language language, ServerProcess process, Path output) {

    /** The language of an example client. */
    enum Language {
        PYTHON("python3", "python", "python/client.py"),
        NODE("node", "js", "node/client.mjs"),
        GO("go", "go", "go/client.go");

        private final String program;
        private final String fence;
        private final String source;

        Language(String program, String fence, String source) {
            this.program = program;
            this.fence = fence;
            this.source = source;
        }

        /** Returns the name of the language in a Markdown code block. */
        String fence() {
            return fence;
        }

        Path source() {
            return Path.of(source).toAbsolutePath();
        }

        boolean isInstalled() {
            return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                    .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
        }

        /** Compiles the client into the directory if necessary, and returns the command that runs it. */
        List<String> build(Path directory) {
            if (this != GO) {
                return List.of(program, source().toString());
            }
            // "go run" would not pass SIGTERM on to the client.
            String binary = directory.resolve("go-client").toString();
            SystemCommand.run(List.of("env", "CGO_ENABLED=0", program, "build", "-o", binary, source().toString()));
            return List.of(binary);
        }
    }

    /** Starts a client with no environment variables other than the given ones and the path. */
    static RestClient start(Language language, List<String> command, Map<String, String> variables, Path directory) {
        List<String> line = new ArrayList<>(List.of("env", "-i", "PATH=" + System.getenv("PATH")));
        variables.forEach((name, value) -> line.add(name + '=' + value));
        line.addAll(command);
        try {
            Path output = Files.createTempFile(directory, language + "-", ".out");
            return new RestClient(language, ServerProcess.start(language.name(), line, directory, output), output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines with this prefix that the client has printed so far. */
    List<String> lines(String prefix) {
        try {
            return Files.readAllLines(output).stream()
                    .filter(line -> line.startsWith(prefix))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the language and the output, for the message of a failed assertion. */
    @Override
    public String toString() {
        return language + " printed:\n" + String.join("\n", lines("")) + '\n';
    }
}
