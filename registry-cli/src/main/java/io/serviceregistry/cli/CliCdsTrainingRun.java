package io.serviceregistry.cli;

import io.serviceregistry.cli.certs.CertsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs common commands so that {@code bin/class-archive} can record their classes in an AOT cache. Writes only to the working directory.
 */
final class CliCdsTrainingRun {
    private static final List<String> COMMANDS = List.of(
            "discover a",
            "discover a --output json",
            "register a --id 1 --endpoint http://127.0.0.1:1 --ttl none",
            "deregister a 1",
            "services",
            "kv put a 1",
            "kv get a",
            "agent --config agent.yaml --validate");

    private CliCdsTrainingRun() {}

    /** Exits with 0 if all commands succeed. */
    public static void main(String[] args) throws IOException {
        int exitCode = run("certs init certs --cluster a n1=127.0.0.1") | run("token new a --out token");
        Files.writeString(
                Path.of("agent.yaml"), "services: [{service: a, endpoint: 'http://127.0.0.1:1', checks: [http: /]}]");
        String plaintext = "--timeout 1m --address 127.0.0.1:" + StubGrpcServer.start(null);
        String secure = "--timeout 1m --ca certs/ca.pem --token-file token --address 127.0.0.1:"
                + StubGrpcServer.start(new CertsFolder(Path.of("certs")));
        for (String command : COMMANDS) {
            exitCode |= run(plaintext + ' ' + command) | run(secure + ' ' + command);
        }
        System.exit(exitCode | run("--version"));
    }

    private static int run(String arguments) {
        return Main.run(arguments.split(" "));
    }
}
