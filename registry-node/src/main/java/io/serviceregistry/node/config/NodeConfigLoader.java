package io.serviceregistry.node.config;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.LocalNodeConfig;
import io.serviceregistry.node.config.cluster.MembershipConfig;
import io.serviceregistry.node.config.cluster.UpgradeConfig;
import io.serviceregistry.node.config.section.AuditConfig;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.config.section.BackupConfig;
import io.serviceregistry.node.config.section.ConfigKeys;
import io.serviceregistry.node.config.section.ConsistencyCheckConfig;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.section.DeduplicationConfig;
import io.serviceregistry.node.config.section.DiskConfig;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.config.section.EurekaConfig;
import io.serviceregistry.node.config.section.FederationConfig;
import io.serviceregistry.node.config.section.HealthCheckConfig;
import io.serviceregistry.node.config.section.KeyValueConfig;
import io.serviceregistry.node.config.section.LeaseConfig;
import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.config.section.LoggingConfig;
import io.serviceregistry.node.config.section.RaftConfig;
import io.serviceregistry.node.config.section.RateLimitConfig;
import io.serviceregistry.node.config.section.SelfPreservationConfig;
import io.serviceregistry.node.config.section.ShutdownConfig;
import io.serviceregistry.node.config.section.TlsConfig;
import io.serviceregistry.node.config.section.TypedConfigReader;
import io.serviceregistry.node.config.section.WatchConfig;
import io.serviceregistry.node.config.section.WebUiConfig;
import io.serviceregistry.node.config.section.XdsConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.config.value.TextFileReader;
import io.serviceregistry.node.config.value.TrustedProxies;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Loads the configuration of a node from a YAML file. Environment variables override individual keys.
 *
 * <p>Every value is read as literal text. The variable for a key is its path in upper case, with the prefix {@code REGISTRY_} and an
 * underscore for every dot and dash.
 */
public final class NodeConfigLoader {
    private NodeConfigLoader() {}

    /**
     * Loads the configuration from a file and the environment.
     *
     * @throws ConfigException if the file is unreadable or the configuration is invalid
     */
    public static NodeConfig load(Path file, Map<String, String> environment) {
        try {
            return parse(TextFileReader.read(file), environment);
        } catch (ConfigException e) {
            throw new ConfigException(e.key().orElse(null), file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new ConfigException(
                    null, file + ": cannot be read (" + e.getClass().getSimpleName() + ": " + e.getMessage() + ")");
        }
    }

    /**
     * Parses the configuration from YAML text and the environment.
     *
     * @throws ConfigException if the configuration is invalid
     */
    public static NodeConfig parse(String yaml, Map<String, String> environment) {
        return new LegacyScalarResolver(yaml, environment).resolve(NodeConfigLoader::build);
    }

    private static NodeConfig build(MergedConfigValues sources, List<String> scalarWarnings) {
        TypedConfigReader values = sources.values();
        String clusterId = values.text("cluster.id");
        List<ClusterMember> members = sources.members();
        Path dataDir = values.directory("node.data-dir");
        return new NodeConfig(
                new ClusterConfig(clusterId, members).withStoredId(dataDir),
                new LocalNodeConfig(
                        values.text("node.id"),
                        dataDir,
                        values.text(ConfigKeys.BIND_HOST),
                        values.text(LocalNodeConfig.ZONE)),
                new MembershipConfig(
                        values.flag(MembershipConfig.AUTO_REPLACE), values.flag(MembershipConfig.ALLOW_BOOTSTRAP)),
                new UpgradeConfig(values.flag(UpgradeConfig.AUTO_FINALIZE)),
                new RaftConfig(
                        values.duration("raft.election-timeout-min"),
                        values.duration("raft.election-timeout-max"),
                        values.duration("raft.request-timeout"),
                        values.number("raft.snapshot-entries"),
                        values.number("raft.snapshot-commands"),
                        values.size("raft.snapshot-size"),
                        values.duration("raft.snapshot-interval"),
                        values.size("raft.log-segment-size"),
                        values.number("raft.preserved-log-entries")),
                new DiskConfig(values.duration("disk.slow-after"), values.duration("disk.failed-after")),
                BackupConfig.read(values, dataDir),
                new LeaseConfig(values.duration("lease.tick"), values.duration("lease.grace")),
                new DeduplicationConfig(values.duration("requests.window"), values.number("requests.max-remembered")),
                new SelfPreservationConfig(
                        values.number("storm.percent"),
                        values.number("storm.min-lapses"),
                        values.duration("storm.max-hold")),
                new ConsistencyCheckConfig(values.number("agreement.interval-entries")),
                new WatchConfig(
                        values.number("watch.history-changes"),
                        values.size("watch.history-size"),
                        values.number("watch.max-watches")),
                KeyValueConfig.read(values),
                FederationConfig.read(values),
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
                        NodeTlsMode.parse("tls.mode", values.text("tls.mode")),
                        values.findFile(TlsConfig.CERT),
                        values.findFile(TlsConfig.KEY),
                        values.findFile(TlsConfig.CA),
                        values.findFile(TlsConfig.NODES_CA),
                        values.duration("tls.reload-every"),
                        values.duration("tls.connection-age")),
                AuthConfig.read(values),
                TrustedProxies.parse(values.list(TrustedProxies.KEY)),
                new WebUiConfig(values.list(WebUiConfig.ORIGINS)),
                new RateLimitConfig(
                        values.number("budget.reads"),
                        values.number("budget.writes"),
                        values.number("budget.renewals"),
                        values.number("budget.watches")),
                AuditConfig.read(values, dataDir),
                HealthCheckConfig.read(values),
                EurekaConfig.read(values),
                ConsulConfig.read(values),
                DnsConfig.read(values),
                XdsConfig.read(values),
                new ShutdownConfig(
                        values.duration("stop.drain"),
                        values.duration("stop.leadership"),
                        values.duration("stop.close")),
                new LoggingConfig(
                        values.choice("log.format", LoggingConfig.Format.class, "text or json"),
                        values.choice("log.level", LoggingConfig.Level.class, "trace, debug, info, warn or error")),
                EffectiveSettings.of(values, members),
                Stream.of(scalarWarnings, values.warnings(), ConfigLinter.warnings(sources))
                        .flatMap(List::stream)
                        .map(MessageEscaper::escapeMessage)
                        .toList());
    }
}
