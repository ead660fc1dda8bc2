package io.serviceregistry.cli.command;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.cli.agent.Agent;
import io.serviceregistry.cli.agent.SavedInstance;
import io.serviceregistry.cli.agent.Source;
import io.serviceregistry.cli.agent.StateFile;
import io.serviceregistry.cli.agent.api.AgentApi;
import io.serviceregistry.cli.agent.check.Checker;
import io.serviceregistry.cli.agent.definition.DefinitionFiles;
import io.serviceregistry.cli.agent.definition.Definitions;
import io.serviceregistry.cli.agent.docker.DockerContainers;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.Printable;
import io.serviceregistry.cli.text.TextFile;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the {@code agent} command: assembles the agent, starts its threads, and shuts it down on a signal. */
final class AgentRun {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final long LOOK_MILLIS = 1_000;
    private static final Duration MAX_DRAIN = Duration.ofHours(1);
    /** Time allowed for shutdown in addition to the drain period, to confirm the drain and deregister the instances. */
    private static final Duration END_LIMIT = Duration.ofSeconds(15);
    /** Timeout of the last lease renewal before a restart. Short, because the leases keep running out while a renewal fails. */
    private static final Duration FLUSH_LIMIT = Duration.ofSeconds(3);

    private final Session session;
    private final AgentCommand options;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean restarting;

    AgentRun(Session session, AgentCommand options) {
        this.session = session;
        this.options = options;
    }

    /** Runs the agent until it stops, and returns the exit code. */
    int run() throws InterruptedException {
        checkOptions();
        DefinitionFiles files = options.config == null ? null : new DefinitionFiles(options.config);
        String token = options.apiTokenFile == null ? null : token(options.apiTokenFile);
        if (files != null && options.validate) {
            return validate(files.definitions(), files.warnings());
        }
        Signals.surviveHangUp(() -> say("Ignoring SIGHUP: definition files are reloaded automatically"));
        Signals.handle("USR1", () -> restarting = true);
        // Must be set before the first DNS lookup. By default the JVM caches results for 30 s and failures for 10 s,
        // which is too long for short-lived containers.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        RegistryClient client = session.connectForLong();
        boolean handedOver = false;
        try (Checker checker = new Checker(client, this::say)) {
            Agent agent = new Agent(client, checker, session.clock(), options.drain, this::say);
            agent.takeOver(savedState());
            try (AgentApi api = new AgentApi(agent, client, token, this::say)) {
                if (options.apiPort != null) {
                    say("API at http://127.0.0.1:" + api.listen(options.apiPort));
                }
                serve(agent, files);
                if (restarting) {
                    handedOver = true;
                    handOver(agent);
                }
            }
        } finally {
            if (!handedOver) {
                client.close(); // deregisters all instances
            }
            ended.complete(true);
        }
        return ExitCode.OK.number();
    }

    private void serve(Agent agent, @Nullable DefinitionFiles files) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(agent), "leave"));
        // Definition files are read on a separate thread, so a hung disk cannot delay the reporting of check results.
        ScheduledExecutorService reader =
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("agent-files", true));
        Optional<DockerContainers> docker = Optional.ofNullable(options.dockerSocket)
                .map(socket -> Path.of(socket.toString().replaceFirst("^unix:", ""))) // accepts the DOCKER_HOST format
                .map(socket -> new DockerContainers(socket, containers -> agent.define(Source.DOCKER, containers)));
        try {
            if (files != null) {
                take(files, agent);
                var unused = reader.scheduleWithFixedDelay(
                        () -> reload(files, agent), LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
            }
            while (!restarting && agent.tick()) {
                session.clock().pause(TICK);
            }
        } finally {
            reader.shutdown();
            docker.ifPresent(DockerContainers::close);
        }
    }

    private List<SavedInstance> savedState() {
        try {
            return options.stateFile == null
                    ? List.of()
                    : new StateFile(options.stateFile).take(session.clock().now());
        } catch (IOException e) {
            say("ignoring --state-file " + options.stateFile + ": " + e.getMessage());
            return List.of();
        }
    }

    private void handOver(Agent agent) {
        List<SavedInstance> state = agent.handOver();
        try {
            if (options.stateFile != null) {
                new StateFile(options.stateFile).save(state, session.clock().now());
            }
        } catch (IOException e) {
            say("cannot write --state-file " + options.stateFile + ": " + e);
        }
        boolean renewed = agent.flush()
                .handle((done, failure) -> failure == null)
                .completeOnTimeout(false, FLUSH_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        say("Exiting for a restart; instances that stay registered for their TTL: " + state.size()
                + (renewed ? "" : "; the last renewal failed"));
    }

    private void reload(DefinitionFiles files, Agent agent) {
        try {
            if (files.look()) {
                take(files, agent);
            }
        } catch (RuntimeException e) { // an uncaught exception would cancel the periodic reload
            say("cannot read " + options.config + ": " + e);
        }
    }

    private void take(DefinitionFiles files, Agent agent) {
        Definitions definitions = files.definitions();
        agent.define(Source.FILE, definitions);
        files.warnings().forEach(warning -> say("warning: " + warning));
        say(summary(definitions));
    }

    /** Shutdown hook that waits for the agent to stop. The JVM exits when this method returns. */
    private void leave(Agent agent) {
        if (options.keepLeases) {
            restarting = true;
        } else if (!restarting) {
            agent.end();
        }
        ended.completeOnTimeout(false, options.drain.plus(END_LIMIT).toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private int validate(Definitions definitions, List<String> warnings) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("instances", definitions.instances().size());
        definitions.mistakes().forEach(json.putArray("mistakes")::add);
        warnings.forEach(json.putArray("warnings")::add);
        session.answer(json, () -> {
            warnings.forEach(warning -> session.terminal().notice("warning: " + Printable.of(warning)));
            definitions.mistakes().forEach(mistake -> session.terminal().notice(Printable.of(mistake)));
            session.terminal().answer(summary(definitions));
        });
        return (definitions.mistakes().isEmpty() ? ExitCode.OK : ExitCode.USAGE).number();
    }

    private String summary(Definitions definitions) {
        return "Read " + options.config + "; instances: "
                + definitions.instances().size() + ", errors: "
                + definitions.mistakes().size();
    }

    private void checkOptions() {
        Path config = options.config;
        Integer port = options.apiPort;
        require(config != null || !options.validate, "--validate needs --config");
        require(
                config != null || port != null || options.dockerSocket != null,
                "specify --config, --api-port or --docker-socket");
        require(config == null || !config.toString().isEmpty(), "--config is empty (expected: a file or folder)");
        require(
                config == null || Files.isRegularFile(config) || Files.isDirectory(config),
                "--config " + config + ": no such file or folder");
        require(port == null || (port >= 0 && port <= 65_535), "--api-port " + port + " (expected: 0 to 65535)");
        require(port != null || options.apiTokenFile == null, "--api-token-file needs --api-port");
        Path stateFolder = options.stateFile == null
                ? null
                : options.stateFile.toAbsolutePath().getParent();
        require(
                options.stateFile == null
                        || options.validate
                        || (stateFolder != null && Files.isDirectory(stateFolder) && Files.isWritable(stateFolder)),
                "--state-file " + options.stateFile + " (expected: a file in a writable folder)");
        require(options.drain.compareTo(MAX_DRAIN) <= 0, "--drain is too long (expected: at most 1h)");
    }

    private String token(Path file) {
        try {
            String token = TextFile.read(file).strip();
            require(
                    token.matches("[!-~]{16,}"),
                    "--api-token-file " + file + " (expected: one word of 16 or more ASCII characters)");
            if (token.matches("[\"'{].*|\\w*TOKEN=[^=].*")) {
                say("warning: --api-token-file " + file
                        + " contains quotes, JSON or an assignment: callers must send its entire content as the token");
            }
            return token;
        } catch (IOException e) {
            throw new CliException(ExitCode.USAGE, "USAGE", "--api-token-file cannot be read: " + e.getMessage());
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new CliException(ExitCode.USAGE, "USAGE", otherwise);
        }
    }

    private void say(String what) {
        session.terminal().notice(session.clock().now().truncatedTo(ChronoUnit.SECONDS) + " " + Printable.of(what));
    }
}
