package io.serviceregistry.node.config;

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
            return parse(TextFile.read(file), environment);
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
        return new LegacyScalars(yaml, environment).resolve(NodeConfigLoader::build);
    }

    private static NodeConfig build(ConfigSources sources, List<String> scalarWarnings) {
        ConfigValues values = sources.values();
        String clusterId = values.text("cluster.id");
        List<Member> members = sources.members();
        Path dataDir = values.directory("node.data-dir");
        return new NodeConfig(
                new ClusterConfig(clusterId, members).storedIn(dataDir),
                new SelfConfig(
                        values.text("node.id"),
                        dataDir,
                        values.text(ConfigKeys.BIND_HOST),
                        values.text(SelfConfig.ZONE)),
                new MembershipConfig(values.flag(MembershipConfig.AUTO_REPLACE)),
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
                TrustedProxies.parse(values.list(TrustedProxies.KEY)),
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
                Stream.of(scalarWarnings, values.warnings(), DoubtfulValues.warnings(sources))
                        .flatMap(List::stream)
                        .map(Quoted::message)
                        .toList());
    }
}
