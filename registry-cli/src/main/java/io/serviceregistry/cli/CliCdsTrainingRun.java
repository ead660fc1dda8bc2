package io.serviceregistry.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs common commands so that {@code bin/class-archive} can record their classes in a class data sharing (CDS) archive. Writes only to the
 * working directory.
 */
final class CliCdsTrainingRun {
    private static final List<String> COMMANDS = List.of(
            "discover a",
            "discover a --output json",
            "register a --id 1 --endpoint http://127.0.0.1:1 --ttl none",
            "deregister a 1",
            "agent --config agent.yaml --validate");

    private CliCdsTrainingRun() {}

    /** Exits with 0 if all commands succeed. */
    public static void main(String[] args) throws IOException {
        CliLibrarySettings.configure();
        Files.writeString(
                Path.of("agent.yaml"), "services: [{service: a, endpoint: 'http://127.0.0.1:1', checks: [http: /]}]");
        String options = "--timeout 1m --address 127.0.0.1:" + StubGrpcServer.start() + " ";
        int exitCode = 0;
        for (String command : COMMANDS) {
            exitCode |= Main.run((options + command).split(" "));
        }
        System.exit(exitCode);
    }
}
