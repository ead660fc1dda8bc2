package io.serviceregistry.bench.benchmark.features;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.testkit.Unchecked;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.nio.file.Path;

/** A driver of the libraries' conformance tests. {@code registry-client/conformance/sessions.py} describes its commands. Not thread-safe. */
final class LibraryDriver implements AutoCloseable {
    private final Process process;
    private final BufferedWriter commands;
    private final BufferedReader results;

    /** Starts the driver, and connects its session {@code main}. */
    LibraryDriver(ProcessBuilder builder, Path log) {
        process = Unchecked.get(builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))::start);
        commands = process.outputWriter(UTF_8);
        results = process.inputReader(UTF_8);
        connect("main");
    }

    /** Gives a session a new client, which takes its URL from the environment. */
    String connect(String session) {
        return call(session, "connect", "'addresses': []");
    }

    /** Runs a command whose arguments are JSON with single quotes, and returns the line with its result. */
    String call(String session, String name, String arguments) {
        String result = Unchecked.get(() -> {
            commands.write("{'number': 1, 'session': '%s', 'name': '%s', 'args': {%s}}\n"
                    .formatted(session, name, arguments)
                    .replace('\'', '"'));
            commands.flush();
            return results.readLine();
        });
        if (result == null || result.contains("\"error\"")) {
            throw new IllegalStateException(name + " has failed: " + (result == null ? "see drivers.log" : result));
        }
        return result;
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
