package io.serviceregistry.cli;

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
        // Every command loads all classes of the cache, so those of the server stay in another process.
        Process server = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        StubGrpcServer.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String[] ports = server.inputReader()
                .lines()
                .filter(line -> line.startsWith(StubGrpcServer.PORTS))
                .findFirst()
                .orElseThrow()
                .split(" ", -1);
        Files.writeString(
                Path.of("agent.yaml"), "services: [{service: a, endpoint: 'http://127.0.0.1:1', checks: [http: /]}]");
        // As the launcher does. Every command then looks for a local cluster.
        System.setProperty("registryctl.node-jars", "lib");
        System.setProperty("registryctl.local-cluster", "local-cluster");
        String plaintext = "--timeout 1m --address 127.0.0.1:" + ports[1];
        String secure = "--timeout 1m --ca certs/ca.pem --token-file token --address 127.0.0.1:" + ports[2];
        int exitCode = 0;
        for (String command : COMMANDS) {
            exitCode |= run(plaintext + ' ' + command) | run(secure + ' ' + command);
        }
        System.exit(exitCode | run("--version"));
    }

    static int run(String arguments) {
        return Main.run(arguments.split(" "));
    }
}
