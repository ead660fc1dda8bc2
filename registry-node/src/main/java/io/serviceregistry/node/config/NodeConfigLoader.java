package io.serviceregistry.node.config;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration of a node from a YAML file; environment variables override it key by key.
 *
 * <p>Strict: what is not known, doubled, or of the wrong kind is an error, because a setting that was meant and does not
 * hold is found in production. The variable of a key is its path in capitals with {@code REGISTRY_} before it and an
 * underscore for every dot and dash. The environment belongs to others too, so a variable that is no key is ignored,
 * unless it looks like a slip of the pen. What is empty, in either, is not set.
 */
public final class NodeConfigLoader {
    private final Map<String, String> environment;
    private final Map<String, String> texts = new HashMap<>();
    private final MisreadNames misreadNames = new MisreadNames();
    private @Nullable List<Member> members;

    private NodeConfigLoader(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Reads a file.
     *
     * @throws ConfigException with a message for the operator, in one line
     */
    public static NodeConfig load(Path file, Map<String, String> environment) {
        try {
            return parse(TextFile.read(file), environment);
        } catch (ConfigException e) {
            throw new ConfigException(e.key().orElse(null), file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new ConfigException(
                    null, file + ": cannot be read (" + e.getClass().getSimpleName() + ": " + e.getMessage() + ")");
        }
    }

    /**
     * Reads the text of a file.
     *
     * @throws ConfigException with a message for the operator, in one line
     */
    public static NodeConfig parse(String yaml, Map<String, String> environment) {
        NodeConfigLoader loader = new NodeConfigLoader(environment);
        loader.readFile(yaml);
        loader.readEnvironment();
        try {
            return loader.build();
        } catch (ConfigException e) {
            throw loader.withVariable(e);
        }
    }

    static ConfigException unknownKey(String key, Iterable<String> known) {
        String hint = ConfigKeys.nearest(key, known)
                .map(nearest -> " (did you mean " + nearest + "?)")
                .orElse("");
        return new ConfigException(key, key + ": no such key" + hint);
    }

    private void readFile(String yaml) {
        YamlDocument document = YamlDocument.parse(yaml);
        JsonNode root = document.root();
        if (root.isMissingNode()) {
            return;
        }
        if (!root.isObject()) {
            throw new ConfigException("the file", root, "sections such as cluster and node");
        }
        root.properties().forEach(section -> readSection(section.getKey(), section.getValue()));
        misreadNames.find(document);
    }

    private void readSection(String name, JsonNode section) {
        if (!ConfigKeys.sections().contains(name)) {
            throw unknownKey(name, ConfigKeys.sections());
        }
        if (section.isNull()) {
            return; // all its keys are comments
        }
        if (!section.isObject()) {
            throw new ConfigException(name, section, "a section with keys of its own");
        }
        section.properties().forEach(field -> readKey(name + "." + field.getKey(), field.getValue()));
    }

    private void readKey(String key, JsonNode value) {
        if (!ConfigKeys.DEFAULTS.containsKey(key)) {
            throw unknownKey(key, ConfigKeys.DEFAULTS.keySet());
        }
        if (value.isNull()) {
            return; // nothing behind the colon
        }
        if (key.equals(ConfigKeys.MEMBERS)) {
            members = MembersText.fromFile(value);
        } else if (!value.isValueNode()) {
            throw new ConfigException(key, value, "a single value");
        } else {
            texts.put(key, value.asText().strip());
        }
    }

    private void readEnvironment() {
        Map<String, String> keys = new HashMap<>();
        ConfigKeys.DEFAULTS.keySet().forEach(key -> keys.put(ConfigKeys.variable(key), key));
        environment.forEach((variable, value) -> {
            String key = keys.get(variable);
            if (key != null) {
                override(key, value);
            } else if (variable.startsWith("REGISTRY_")) {
                ConfigKeys.nearest(variable, keys.keySet())
                        .filter(nearest -> ConfigKeys.distance(variable, nearest) <= 2)
                        .ifPresent(nearest -> {
                            throw new ConfigException(
                                    null, variable + ": no such variable (did you mean " + nearest + "?)");
                        });
            }
        });
    }

    private void override(String key, String value) {
        if (value.isBlank() && !key.equals(ConfigKeys.BIND_HOST)) {
            return; // a variable that is handed on and not set
        }
        misreadNames.forget(key);
        if (key.equals(ConfigKeys.MEMBERS)) {
            try {
                members = MembersText.fromVariable(value);
            } catch (ConfigException e) {
                throw withVariable(e);
            }
        } else {
            texts.put(key, value.strip());
        }
    }

    /** Says so when the value at fault comes from the environment. */
    private ConfigException withVariable(ConfigException e) {
        String key = e.key().orElse("");
        String variable = ConfigKeys.variable(key.startsWith(ConfigKeys.MEMBERS) ? ConfigKeys.MEMBERS : key);
        return environment.getOrDefault(variable, "").isBlank()
                ? e
                : new ConfigException(key, e.getMessage() + ", from " + variable);
    }

    private NodeConfig build() {
        ConfigValues values = new ConfigValues(texts);
        String clusterId = values.text("cluster.id");
        if (members == null) {
            values.text(ConfigKeys.MEMBERS); // says that it is missing
        }
        Path dataDir = values.directory("node.data-dir");
        return new NodeConfig(
                new ClusterConfig(clusterId, members == null ? List.of() : members),
                new SelfConfig(
                        values.text("node.id"),
                        dataDir,
                        values.text(ConfigKeys.BIND_HOST),
                        values.text(SelfConfig.ZONE)),
                new RaftConfig(
                        values.duration("raft.election-timeout-min"),
                        values.duration("raft.election-timeout-max"),
                        values.duration("raft.request-timeout"),
                        values.number("raft.snapshot-entries"),
                        values.size("raft.snapshot-size"),
                        values.duration("raft.snapshot-interval"),
                        values.size("raft.log-segment-size"),
                        values.number("raft.preserved-log-entries")),
                new DiskConfig(values.duration("disk.slow-after"), values.duration("disk.failed-after")),
                new LeaseConfig(values.duration("lease.tick"), values.duration("lease.grace")),
                new RequestsConfig(values.duration("requests.window"), values.number("requests.max-remembered")),
                new StormConfig(
                        values.number("storm.percent"),
                        values.number("storm.min-lapses"),
                        values.duration("storm.max-hold")),
                new AgreementConfig(values.number("agreement.interval-entries")),
                new WatchConfig(
                        values.number("watch.history-changes"),
                        values.size("watch.history-size"),
                        values.number("watch.max-watches")),
                new LimitsConfig(
                        values.number("limits.max-instances-per-service"),
                        values.number("limits.max-instances"),
                        values.number("limits.lane-commands"),
                        values.size("limits.lane-size"),
                        Math.toIntExact(Math.min(values.size("limits.max-request-size"), Integer.MAX_VALUE)),
                        values.number("limits.max-calls-per-connection"),
                        values.number("limits.max-connections"),
                        values.number("limits.max-connections-per-address")),
                new TlsConfig(
                        TlsMode.parse("tls.mode", values.text("tls.mode")),
                        values.findFile(TlsConfig.CERT),
                        values.findFile(TlsConfig.KEY),
                        values.findFile(TlsConfig.CA),
                        values.findFile(TlsConfig.NODES_CA),
                        values.duration("tls.reload-every"),
                        values.duration("tls.connection-age")),
                AuthConfig.read(values),
                new BudgetConfig(
                        values.number("budget.reads"),
                        values.number("budget.writes"),
                        values.number("budget.renewals"),
                        values.number("budget.watches")),
                AuditConfig.read(values, dataDir),
                ChecksConfig.read(values),
                EurekaConfig.read(values),
                ConsulConfig.read(values),
                DnsConfig.read(values),
                new StopConfig(
                        values.duration("stop.drain"),
                        values.duration("stop.leadership"),
                        values.duration("stop.close")),
                new LogConfig(
                        LogConfig.format("log.format", values.text("log.format")),
                        LogConfig.level("log.level", values.text("log.level"))),
                misreadNames.settle(dataDir, values));
    }
}
