package io.serviceregistry.cli.command.agent;

import static io.serviceregistry.cli.command.agent.AgentRunner.require;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.agent.api.AgentListenAddresses;
import io.serviceregistry.cli.agent.api.AgentListener;
import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.consul.ConsulAgent;
import io.serviceregistry.cli.agent.consul.ConsulAgentOptions;
import io.serviceregistry.cli.agent.consul.api.ConsulProxyServer;
import io.serviceregistry.cli.agent.consul.config.ConsulAgentConfig;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamNodeFinder;
import io.serviceregistry.cli.command.common.CliCredentials;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assembles, starts and stops the parts of the agent that replace a Consul agent. Loaded only if that mode is enabled. */
final class ConsulAgentRunner {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);
    private static final Duration MIN_TTL = Duration.ofSeconds(2);
    private static final Duration MAX_TTL = Duration.ofHours(1);

    private final CliInvocationContext session;
    private final ConsulAgentArguments arguments;
    private final ConsulAgentOptions options;
    private final ConsulAgentConfig config;
    private final AgentListenAddresses addresses;
    private final String node;
    private volatile @Nullable ConsulAgent agent;
    private @Nullable AgentListener listener;

    /** Validates the options and reads the configuration files. */
    ConsulAgentRunner(
            CliInvocationContext session,
            ConsulAgentArguments arguments,
            List<String> allowedHosts,
            List<String> allowedIgnored) {
        this.session = session;
        this.arguments = arguments;
        Duration ttl = Objects.requireNonNullElse(arguments.ttl, DEFAULT_TTL);
        Integer port = arguments.port;
        require(port == null || (port >= 0 && port <= 65_535), "--consul-port " + port + " (expected: 0 to 65535)");
        require(
                ttl.compareTo(MIN_TTL) >= 0 && ttl.compareTo(MAX_TTL) <= 0,
                "--consul-ttl is out of range (expected: 2s to 1h)");
        require(
                arguments.servers.stream().map(String::strip).allMatch(UpstreamNodeFinder::isAddress),
                "--consul-servers (expected: HOST:PORT, separated by commas)");
        require(
                arguments.config.stream().noneMatch(path -> path.toString().isEmpty()),
                "--consul-config is empty (expected: a file or directory)");
        options = new ConsulAgentOptions(
                arguments.config,
                arguments.node,
                arguments.advertise,
                ttl,
                Objects.requireNonNullElseGet(arguments.dataDirectory, session::stateDirectory),
                arguments.localScripts,
                arguments.remoteScripts,
                allowedIgnored);
        try {
            config = options.readConfig();
            node = options.nodeName(config);
        } catch (DefinitionException e) {
            throw new CliException(CliExitCode.USAGE, "USAGE", e.getMessage());
        }
        addresses = new AgentListenAddresses("--consul-bind", arguments.bind, allowedHosts);
        require(
                arguments.bind.isEmpty() || findPort().isPresent(),
                "--consul-bind needs --consul-port, because the files disable the HTTP port");
        require(
                !addresses.isBeyondLoopback() || !(arguments.remoteScripts || config.remoteScripts()),
                "--consul-bind with enable_script_checks would let callers on the network run commands; use enable_local_script_checks");
    }

    /** Fails if the configuration files have a lost setting that is not allowed. */
    void requireLostSettingsAllowed() {
        try {
            options.requireLostSettingsAllowed(config);
        } catch (DefinitionException e) {
            throw new CliException(CliExitCode.USAGE, "USAGE", e.getMessage());
        }
    }

    /** Prints what the configuration files define. Returns false if they have a lost setting that is not allowed. */
    boolean validate() {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("node", node);
        ArrayNode services = json.putArray("services");
        config.services().forEach(service -> services.add(service.json()));
        ArrayNode checks = json.putArray("checks");
        config.checks()
                .forEach(check -> checks.addObject()
                        .put("CheckID", check.id())
                        .put("ServiceID", check.serviceId())
                        .put("Type", check.type()));
        config.warnings().forEach(json.putArray("warnings")::add);
        ArrayNode lost = json.putArray("lost_settings");
        config.lostSettings()
                .forEach(setting -> lost.addObject()
                        .put("name", setting.name())
                        .put("location", setting.location())
                        .put("consequence", setting.consequence()));
        Optional<String> remedy = options.findRemedy(config);
        session.print(json, () -> {
            config.warnings()
                    .forEach(warning -> session.terminal().notice("warning: " + TerminalEscaper.escape(warning)));
            session.terminal()
                    .print("Consul node " + node + "; services: " + services.size() + ", checks: " + checks.size());
            remedy.map(TerminalEscaper::escape).ifPresent(session.terminal()::notice);
        });
        return remedy.isEmpty();
    }

    /** Starts the Consul API and the node. {@code onLeave} runs if a caller makes the node leave. */
    void start(RegistryClient client, AgentCheckRunner checks, Runnable onLeave, Consumer<String> log) {
        CliCredentials credentials = session.credentialsResolver().withoutLogin();
        AgentListener api = new AgentListener("Consul API", "consul-api", addresses, log);
        listener = api;
        ConsulUpstream upstream = new ConsulUpstream(
                api.loop(),
                session.clock(),
                new AgentIdentity(credentials.tls(), credentials.tokenFile(), credentials.token()),
                node);
        ConsulAgent created = new ConsulAgent(options, config, upstream, checks, session.clock(), log);
        // Bind first, so that a second agent fails before it touches the state of the running one.
        Optional<String> urls = findPort()
                .map(port -> new ConsulProxyServer(api, created, upstream, session.clock(), onLeave).listen(port));
        try {
            created.start(
                    new UpstreamNodeFinder(
                            client,
                            session.allAddresses(),
                            arguments.servers.stream().map(String::strip).toList(),
                            upstream),
                    findPort().orElse(-1));
        } catch (IOException e) {
            throw new CliException(
                    CliExitCode.USAGE,
                    "USAGE",
                    "cannot use " + e.getMessage() + "; correct that, or pass another --consul-data-dir");
        } catch (DefinitionException e) {
            throw new CliException(CliExitCode.USAGE, "USAGE", e.getMessage());
        }
        agent = created;
        log.accept(urls.map(bound -> "Consul API at " + bound).orElse("The Consul API is off"));
    }

    private Optional<Integer> findPort() {
        return Optional.ofNullable(arguments.port).or(config::findHttpPort);
    }

    void reload() {
        ConsulAgent running = agent;
        if (running != null) {
            var unused = running.reload(); // logs its result
        }
    }

    void stop(boolean restarts) {
        ConsulAgent running = agent;
        if (running != null) {
            running.stop(restarts);
        }
        if (listener != null) {
            listener.close();
        }
    }
}
