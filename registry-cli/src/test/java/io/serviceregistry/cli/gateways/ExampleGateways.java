package io.serviceregistry.cli.gateways;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Runs the example gateway configurations with real nginx, HAProxy and Caddy. Only their addresses and ports are changed. */
final class ExampleGateways implements AutoCloseable {
    private static final Path EXAMPLES = Path.of("../cluster-config/proxies");

    private final Path folder;
    private final int dnsPort;
    private final int servicePort;
    private final Map<String, GatewayTraffic> traffic = new TreeMap<>();
    private final List<Process> programs = new ArrayList<>();
    private final List<RunningCommand> templates = new ArrayList<>();

    ExampleGateways(Path folder, int dnsPort, int servicePort) {
        this.folder = folder;
        this.dnsPort = dnsPort;
        this.servicePort = servicePort;
    }

    void start(String registry) throws IOException {
        Files.writeString(folder.resolve("pids"), "");
        Process nginx = nginx(Files.writeString(folder.resolve("payments.conf"), ""));
        // Once nginx has a worker process, its signal handlers are installed.
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(nginx.children()).isNotEmpty());
        template(registry, "gateway-nginx.conf.mustache", "payments.conf", "kill -HUP " + nginx.pid());

        // Reload as systemd would: the new HAProxy process takes over the sockets, and the old one finishes its
        // requests.

        Files.writeString(
                folder.resolve("socket.cfg"), "global\n stats socket unix@socket level admin expose-fd listeners\n");
        template(
                registry,
                "gateway-haproxy.cfg.mustache",
                "payments.cfg",
                "old=$(tail -1 pids); haproxy -D -p pid -f socket.cfg -f payments.cfg ${old:+-x socket -sf $old} && cat pid >>pids");

        nginx(example("gateway-dns-nginx.conf"));
        run("haproxy", "-db", "-f", example("gateway-dns-haproxy.cfg").toString());
        run(
                "caddy",
                "run",
                "--adapter",
                "caddyfile",
                "--config",
                example("gateway-dns.Caddyfile").toString());
    }

    /** Returns the traffic generator of each gateway, keyed by the name of its example file. */
    Map<String, GatewayTraffic> traffic() {
        return traffic;
    }

    /** Returns true if no gateway process still runs with a configuration from before a reload. */
    boolean haveReloaded() throws IOException {
        return programs.stream().allMatch(program -> program.children().count() <= 1)
                && daemons().size() == 1;
    }

    String logs() throws IOException {
        return Files.readString(folder.resolve("log"))
                + templates.stream().map(template -> template.printed().err()).toList();
    }

    @Override
    public void close() throws IOException {
        traffic.values().forEach(GatewayTraffic::close);
        programs.forEach(Process::destroy);
        templates.forEach(RunningCommand::close);
        daemons().forEach(ProcessHandle::destroy);
        programs.forEach(
                program -> program.onExit().orTimeout(1, TimeUnit.MINUTES).join());
    }

    /** Returns the running HAProxy daemons. Filters by command, because an unreaped zombie process has none. */
    private List<ProcessHandle> daemons() throws IOException {
        return Files.readAllLines(folder.resolve("pids")).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .filter(process -> process.info().command().orElse("").endsWith("haproxy"))
                .toList();
    }

    private void template(String registry, String example, String file, String reload) throws IOException {
        templates.add(new RunningCommand(
                new SystemCliClock(),
                List.of(
                        "--address",
                        registry,
                        "template",
                        example(example) + ":" + folder.resolve(file),
                        "--quiet-period=200ms",
                        "--reload=cd '" + folder + "'; exec >>log 2>&1; " + reload)));
    }

    private Process nginx(Path included) throws IOException {
        Path whole = Files.writeString(Path.of(included + ".whole"), """
                daemon off; pid "%1$s.pid"; error_log stderr; events {}
                http {
                  access_log off; include "%1$s";
                  client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                }
                """.formatted(included));
        return run("nginx", "-p", folder.toString(), "-e", "stderr", "-c", whole.toString());
    }

    private Process run(String... command) throws IOException {
        ProcessBuilder program = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()));
        program.environment().keySet().retainAll(Set.of("PATH")); // Caddy would use HTTP_PROXY
        program.environment().put("HOME", folder.toString());
        Process process = program.start();
        programs.add(process);
        return process;
    }

    private Path example(String name) throws IOException {
        int port = FreePorts.find(1).get(0);
        traffic.put(name, new GatewayTraffic(port));
        return Files.writeString(
                folder.resolve(name),
                Files.readString(EXAMPLES.resolve(name))
                        .replace(":8080 {", ":" + port + " {\n\tbind 127.0.0.1")
                        .replaceAll(" :?8080", " 127.0.0.1:" + port)
                        .replace(":8600", ":" + dnsPort)
                        .replace(":9000", ":" + servicePort));
    }
}
