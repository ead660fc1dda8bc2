package io.serviceregistry.cli.agent;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.Main;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.condition.OS;

/** Runs {@code registryctl agent} as a process in its own folder, and calls its API. */
public final class AgentProcess {
    private static final String TOKEN = "a-secret-of-this-test";

    final Path folder;
    public final Process process;
    private int port;

    AgentProcess(Path folder, String registry, String drain) throws IOException {
        this(
                folder,
                List.of(
                        "--address=" + registry,
                        "--config=.",
                        "--drain=" + drain,
                        "--state-file=state",
                        "--api-port=0",
                        "--api-token-file=token",
                        "--docker-socket=docker.sock"));
    }

    /** Starts an agent with options that make it read files and serve exactly one API. */
    public AgentProcess(Path folder, List<String> options) throws IOException {
        this.folder = Files.createDirectories(folder);
        Files.writeString(folder.resolve("token"), TOKEN + "\r\n");
        ProcessBuilder java = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "agent");
        java.command().addAll(options);
        if (OS.LINUX.isCurrentOs()) {
            // A build under nohup passes on an ignored SIGHUP, for which a JVM installs no handler.
            java.command().addAll(0, List.of("env", "--default-signal=HUP"));
        }
        java.environment().keySet().removeIf(name -> name.startsWith("REGISTRY_"));
        java.environment().put("REGISTRY_SECRET", "not for commands");
        process = java.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    /** Writes the definition file of a service with one instance, whose id is 1. */
    void define(String service, String keys) throws IOException {
        Files.writeString(
                folder.resolve(service + ".yaml"), "services: [{service: " + service + ", id: 1, " + keys + "}]");
    }

    void awaitLog(String text) {
        eventually()
                .untilAsserted(() -> assertThat(folder.resolve("log")).content().contains(text));
    }

    /** Calls the agent's API and returns the raw HTTP response. Single quotes represent double quotes in both request and response. */
    public String call(String request, String body) throws IOException {
        return call(request, "Host: localhost\r\nAuthorization: Bearer " + TOKEN, body);
    }

    public String call(String request, String headers, String body) throws IOException {
        return callAt("127.0.0.1", request, headers, body);
    }

    String callAt(String address, String request, String headers, String body) throws IOException {
        return exchangeAt(
                address,
                request + " HTTP/1.1\r\n" + headers + "\r\nConnection: close\r\nContent-Length: " + body.length()
                        + "\r\n\r\n" + body.replace('\'', '"'),
                false);
    }

    /** Sends exactly these bytes, optionally closes the sending side, and reads until the agent closes its own. */
    String exchange(String request, boolean halfClose) throws IOException {
        return exchangeAt("127.0.0.1", request, halfClose);
    }

    private String exchangeAt(String address, String request, boolean halfClose) throws IOException {
        if (port == 0) {
            awaitLog("Read ");
            awaitLog("API at ");
            port = Integer.parseInt(
                    Files.readString(folder.resolve("log")).replaceFirst("(?s).*API at \\S+:(\\d+).*", "$1"));
        }
        // Use a raw socket, because Java's HTTP clients do not allow a custom Host header.
        try (Socket socket = new Socket(address, port)) {
            socket.setSoTimeout(90_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            if (halfClose) {
                socket.shutdownOutput();
            }
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .replace("HTTP/1.1 ", "")
                    .replace('"', '\'');
        }
    }
}
