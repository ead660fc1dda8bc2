package io.serviceregistry.cli.command.agent;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.cli.agent.Agent;
import io.serviceregistry.cli.agent.AgentStateFile;
import io.serviceregistry.cli.agent.InstanceDefinitionSource;
import io.serviceregistry.cli.agent.SavedAgentInstance;
import io.serviceregistry.cli.agent.api.AgentApiServer;
import io.serviceregistry.cli.agent.api.AgentListenAddresses;
import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.docker.DockerWatcher;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.SignalHandlers;
import io.serviceregistry.cli.definition.DefinitionFileWatcher;
import io.serviceregistry.cli.definition.DefinitionLinter;
import io.serviceregistry.cli.definition.InstanceDefinitionSet;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the {@code agent} command: assembles the agent, starts its threads, and shuts it down on a signal. */
final class AgentRunner {
    private static final Duration TICK = Duration.ofMillis(100);
    private static final long RELOAD_MILLIS = 1_000;
    private static final Duration MAX_DRAIN = Duration.ofHours(1);
    /** Time allowed for shutdown in addition to the drain period, to confirm the drain and deregister the instances. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(15);
    /** Timeout of the last lease renewal before a restart. Short, because the leases keep running out while a renewal fails. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(3);
    /** How long a restart retries a failed write of the state file. With the last renewal, it fits into the shutdown timeout. */
    private static final Duration SAVE_TIMEOUT = Duration.ofSeconds(10);

    private final CliInvocationContext session;
    private final AgentCommand options;
    private final String namespace;
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private volatile boolean restarting;

    AgentRunner(CliInvocationContext session, AgentCommand options) {
        this.session = session;
        this.options = options;
        this.namespace = session.namespaceVariable().orElse(InstanceKey.DEFAULT_NAMESPACE);
    }

    /** Runs the agent until it stops, and returns the exit code. */
    int run() throws InterruptedException {
        checkOptions();
        DefinitionFileWatcher files =
                options.config == null ? null : new DefinitionFileWatcher(options.config, namespace);
        String token = options.apiTokenFile == null ? null : token(options.apiTokenFile);
        ConsulAgentRunner consul = options.consul.isEnabled()
                ? new ConsulAgentRunner(session, options.consul, options.allowedHosts, options.allowedIgnored)
                : null;
        AgentListenAddresses addresses = new AgentListenAddresses("--api-bind", options.apiBind, options.allowedHosts);
        if (options.validate) {
            boolean consulValid = consul == null || consul.validate();
            boolean filesValid = files == null || validate(files.definitions(), files.warnings());
            return (consulValid && filesValid ? CliExitCode.OK : CliExitCode.USAGE).number();
        }
        if (consul != null) {
            consul.requireLostSettingsAllowed();
        }
        session.terminal().neverBlock();
        SignalHandlers.handleHangUp(
                consul == null
                        ? () -> log("Ignoring SIGHUP: definition files are reloaded automatically")
                        : consul::reload);
        SignalHandlers.handle("USR1", () -> restarting = true);
        SignalHandlers.handle("USR2", () -> log("Ignoring SIGUSR2"));
        // Must be set before the first DNS lookup. By default the JVM caches results for 30 s and failures for 10 s,
        // which is too long for short-lived containers.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        // The agent lends its identity to every program on the host, so it must not have that of a person.
        RegistryClient client = session.connect(
                session.allAddresses(), session.credentialsResolver().withoutLogin());
        boolean keepRegistered = false;
        boolean stateLost = false;
        try (AgentCheckRunner checker = new AgentCheckRunner(client, this::log)) {
            Agent agent = new Agent(client, checker, session.clock(), options.drain, this::log);
            agent.takeOver(savedState());
            try (AgentApiServer api = new AgentApiServer(agent, client, namespace, addresses, token, this::log)) {
                if (options.apiPort != null) {
                    log("API at " + api.listen(options.apiPort));
                }
                if (consul != null) {
                    consul.start(client, checker, agent::shutDown, this::log);
                }
                serve(agent, files);
                if (restarting) {
                    keepRegistered = true;
                    stateLost = !prepareRestart(agent);
                }
            } finally {
                if (consul != null) {
                    consul.stop(restarting);
                }
            }
        } finally {
            if (!keepRegistered) {
                client.close(); // deregisters all instances
            }
            session.terminal().flush(); // the JVM may halt as soon as the shutdown hook returns
            stopped.complete(true);
        }
        return (stateLost ? CliExitCode.FAILED : CliExitCode.OK).number();
    }

    private void serve(Agent agent, @Nullable DefinitionFileWatcher files) throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> onShutdown(agent), "leave"));
        // Definition files are read on a separate thread, so a hung disk cannot delay the reporting of check results.
        ScheduledExecutorService reader =
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("agent-files", true));
        Optional<DockerWatcher> docker = Optional.ofNullable(options.dockerSocket)
                .map(socket -> Path.of(socket.toString().replaceFirst("^unix:", ""))) // accepts the DOCKER_HOST format
                .map(socket -> new DockerWatcher(
                        socket,
                        namespace,
                        containers -> agent.define(InstanceDefinitionSource.DOCKER, containers),
                        agent::onContainerCrash));
        try {
            if (files != null) {
                applyDefinitions(files, agent);
                var unused = reader.scheduleWithFixedDelay(
                        () -> reload(files, agent), RELOAD_MILLIS, RELOAD_MILLIS, TimeUnit.MILLISECONDS);
            }
            while (!restarting && agent.tick()) {
                session.clock().sleep(TICK);
            }
        } finally {
            reader.shutdown();
            docker.ifPresent(DockerWatcher::close);
        }
    }

    private List<SavedAgentInstance> savedState() {
        try {
            return options.stateFile == null
                    ? List.of()
                    : new AgentStateFile(options.stateFile)
                            .consume(session.clock().now());
        } catch (IOException e) {
            log("ignoring --state-file " + options.stateFile + ": " + e.getMessage());
            return List.of();
        }
    }

    /** Returns false if the state is lost. */
    private boolean prepareRestart(Agent agent) throws InterruptedException {
        List<SavedAgentInstance> state = agent.handOver();
        boolean saved = options.stateFile == null || save(options.stateFile, state);
        boolean renewed = agent.flush()
                .handle((done, failure) -> failure == null)
                .completeOnTimeout(false, FLUSH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        log("Exiting for a restart; the instances stay registered for their TTL"
                + (renewed ? "" : "; the last renewal failed"));
        return saved;
    }

    /** Writes the state file, and retries for a while if that fails. The client keeps renewing the leases meanwhile. */
    private boolean save(Path file, List<SavedAgentInstance> state) throws InterruptedException {
        PollingDeadline deadline = PollingDeadline.of(session.clock(), SAVE_TIMEOUT, Duration.ofSeconds(1));
        do {
            try {
                new AgentStateFile(file).save(state, session.clock().now());
                return true;
            } catch (IOException e) {
                log("cannot write --state-file " + file + ": " + e);
            }
        } while (deadline.pause());
        return false;
    }

    private void reload(DefinitionFileWatcher files, Agent agent) {
        try {
            if (files.poll()) {
                applyDefinitions(files, agent);
            }
        } catch (RuntimeException e) { // an uncaught exception would cancel the periodic reload
            log("cannot read " + options.config + ": " + e);
        }
    }

    private void applyDefinitions(DefinitionFileWatcher files, Agent agent) {
        InstanceDefinitionSet definitions = files.definitions();
        agent.define(InstanceDefinitionSource.FILE, definitions);
        files.warnings().forEach(warning -> log("warning: " + warning));
        log(summary(definitions));
    }

    /** Shutdown hook that waits for the agent to stop. The JVM exits when this method returns. */
    private void onShutdown(Agent agent) {
        if (options.keepLeases) {
            restarting = true;
        } else if (!restarting) {
            agent.shutDown();
        }
        stopped.completeOnTimeout(false, options.drain.plus(SHUTDOWN_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private boolean validate(InstanceDefinitionSet definitions, List<String> fileWarnings) {
        List<String> warnings = new ArrayList<>(fileWarnings);
        definitions.instances().values().forEach(each -> warnings.addAll(DefinitionLinter.exitCodeWarnings(each)));
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("instances", definitions.instances().size());
        definitions.errors().forEach(json.putArray("mistakes")::add);
        warnings.forEach(json.putArray("warnings")::add);
        session.print(json, () -> {
            warnings.forEach(warning -> session.terminal().notice("warning: " + TerminalEscaper.escape(warning)));
            definitions.errors().forEach(mistake -> session.terminal().notice(TerminalEscaper.escape(mistake)));
            session.terminal().print(summary(definitions));
        });
        return definitions.errors().isEmpty();
    }

    private String summary(InstanceDefinitionSet definitions) {
        return "Read " + options.config + "; instances: "
                + definitions.instances().size() + ", errors: "
                + definitions.errors().size();
    }

    private void checkOptions() {
        Path config = options.config;
        Integer port = options.apiPort;
        boolean consul = options.consul.isEnabled();
        require(
                config != null || !options.consul.config.isEmpty() || !options.validate,
                "--validate needs --config or --consul-config");
        require(
                options.allowedIgnored.isEmpty() || !options.consul.config.isEmpty(),
                "--allow-ignored needs --consul-config");
        require(
                consul || !(options.consul.localScripts || options.consul.remoteScripts),
                "script check options need --consul");
        require(
                config != null || port != null || options.dockerSocket != null || consul,
                "specify --config, --api-port, --docker-socket or --consul");
        require(config == null || !config.toString().isEmpty(), "--config is empty (expected: a file or directory)");
        require(
                config == null || Files.isRegularFile(config) || Files.isDirectory(config),
                "--config " + config + ": no such file or directory");
        require(port == null || (port >= 0 && port <= 65_535), "--api-port " + port + " (expected: 0 to 65535)");
        require(port != null || options.apiTokenFile == null, "--api-token-file needs --api-port");
        require(
                options.apiBind.isEmpty() || options.apiTokenFile != null,
                "--api-bind needs --api-token-file, because callers get the agent's permissions");
        require(
                port == null
                        || options.apiTokenFile != null
                        || !session.credentialsResolver().withoutLogin().identifiesCaller(),
                "--api-port needs --api-token-file, because every local user would get the permissions of the agent's credentials");
        Path stateFolder = options.stateFile == null
                ? null
                : options.stateFile.toAbsolutePath().getParent();
        require(
                options.stateFile == null
                        || options.validate
                        || (stateFolder != null && Files.isDirectory(stateFolder) && Files.isWritable(stateFolder)),
                "--state-file " + options.stateFile + " (expected: a file in a writable directory)");
        require(options.drain.compareTo(MAX_DRAIN) <= 0, "--drain is too long (expected: at most 1h)");
    }

    private String token(Path file) {
        try {
            String token = TextFileReader.read(file).strip();
            require(
                    token.matches("[!-~]{16,}"),
                    "--api-token-file " + file + " (expected: one word of 16 or more ASCII characters)");
            if (token.matches("[\"'{].*|\\w*TOKEN=[^=].*")) {
                log("warning: --api-token-file " + file
                        + " contains quotes, JSON or an assignment: callers must send its entire content as the token");
            }
            return token;
        } catch (InvalidTextException e) {
            throw new CliException(CliExitCode.USAGE, "USAGE", "--api-token-file " + file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new CliException(CliExitCode.USAGE, "USAGE", "--api-token-file cannot be read: " + e.getMessage());
        }
    }

    static void require(boolean condition, String error) {
        if (!condition) {
            throw new CliException(CliExitCode.USAGE, "USAGE", error);
        }
    }

    private void log(String message) {
        session.terminal()
                .notice(session.clock().now().truncatedTo(ChronoUnit.SECONDS) + " " + TerminalEscaper.escape(message));
    }
}
