package io.serviceregistry.cli.agent.consul;

import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.config.ConsulAgentConfig;
import io.serviceregistry.cli.agent.consul.config.LostConsulSetting;
import io.serviceregistry.cli.definition.DefinitionException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command-line settings of the Consul agent mode. They take precedence over the configuration files.
 *
 * @param configPaths Consul's configuration files and folders
 * @param node the name of the Consul node, or empty
 * @param address the address of the Consul node, or empty
 * @param ttl how long the node stays healthy without a heartbeat
 * @param allowedIgnored the names of the lost settings with which the agent may run
 */
public record ConsulAgentOptions(
        List<Path> configPaths,
        String node,
        String address,
        Duration ttl,
        Path dataDirectory,
        boolean localScripts,
        boolean remoteScripts,
        List<String> allowedIgnored) {
    private static final Pattern NODE_NAME = Pattern.compile("[\\w.:-]{1,128}");

    /** Reads and validates the configuration files, or throws a {@link DefinitionException}. */
    public ConsulAgentConfig readConfig() {
        ConsulAgentConfig config = ConsulAgentConfig.read(configPaths);
        for (AgentCheckDefinition check : config.checks()) {
            if (check.isScript() && !(localScripts || remoteScripts || config.localScripts())) {
                throw new DefinitionException(
                        check.toString(),
                        "script checks are disabled; set enable_local_script_checks, or pass --enable-local-script-checks");
            }
        }
        return config;
    }

    /** Throws a {@link DefinitionException} that describes each lost setting that is not allowed, if there is one. */
    public void requireLostSettingsAllowed(ConsulAgentConfig config) {
        findRemedy(config).ifPresent(remedy -> {
            throw new DefinitionException(
                    "--consul-config",
                    notAllowed(config).map(setting -> setting + ". ").collect(Collectors.joining()) + remedy);
        });
    }

    /** Returns the option with which the agent accepts the configuration, as a message, or empty if it accepts it already. */
    public Optional<String> findRemedy(ConsulAgentConfig config) {
        if (notAllowed(config).findAny().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                "The host would behave differently. Once you have dealt with these settings, remove them or pass --allow-ignored "
                        + Stream.concat(
                                        allowedIgnored.stream(),
                                        notAllowed(config).map(LostConsulSetting::name))
                                .collect(Collectors.joining(",")));
    }

    /** Returns the name of the Consul node, which is the host name unless it is configured. */
    public String nodeName(ConsulAgentConfig config) {
        String configured = node.isEmpty() ? config.nodeName() : node;
        String name = configured.isEmpty() ? hostName() : configured;
        if (!NODE_NAME.matcher(name).matches()) {
            throw new DefinitionException(
                    "node name '" + name + "'",
                    "expected 1 to 128 of A-Z a-z 0-9 . _ : -; set node_name, or pass --consul-node");
        }
        return name;
    }

    private Stream<LostConsulSetting> notAllowed(ConsulAgentConfig config) {
        return config.lostSettings().stream()
                .filter(setting -> allowedIgnored.stream().noneMatch(setting::isNamed));
    }

    /** Returns the host name, or an empty string. Java's own method fails if the name does not resolve, so Linux is asked first. */
    private static String hostName() {
        try {
            Path linux = Path.of("/proc/sys/kernel/hostname");
            return Files.exists(linux)
                    ? Files.readAllLines(linux).get(0).strip()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            return "";
        }
    }
}
