package io.serviceregistry.node.config;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.LocalNodeConfig;
import io.serviceregistry.node.config.cluster.MembershipConfig;
import io.serviceregistry.node.config.cluster.ReplicasConfig;
import io.serviceregistry.node.config.section.AuditConfig;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.config.section.BackupConfig;
import io.serviceregistry.node.config.section.CompatApiConfig;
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
import io.serviceregistry.node.config.section.WatchConfig;
import io.serviceregistry.node.config.section.WebUiConfig;
import io.serviceregistry.node.config.section.XdsConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.config.value.TypedConfigReader;
import io.serviceregistry.node.core.common.ClusterSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The complete configuration of one node.
 *
 * @param insecure true if the operator accepts that the node runs without TLS or access control
 * @param compatApis every API that can have a port of its own, whether or not it is enabled
 * @param effectiveSettings one line for each key, without secrets, for display
 * @param inputWarnings one-line warnings about ambiguous or suspicious values, for the log
 */
public record NodeConfig(
        ClusterConfig cluster,
        LocalNodeConfig node,
        MembershipConfig membership,
        ReplicasConfig replicas,
        RaftConfig raft,
        DiskConfig disk,
        BackupConfig backup,
        LeaseConfig lease,
        DeduplicationConfig requests,
        SelfPreservationConfig storm,
        ConsistencyCheckConfig agreement,
        WatchConfig watch,
        KeyValueConfig kv,
        FederationConfig federation,
        LimitsConfig limits,
        boolean insecure,
        TlsConfig tls,
        AuthConfig auth,
        WebUiConfig ui,
        RateLimitConfig budget,
        AuditConfig audit,
        HealthCheckConfig checks,
        EurekaConfig eureka,
        ConsulConfig consul,
        DnsConfig dns,
        XdsConfig xds,
        ShutdownConfig stop,
        LoggingConfig log,
        List<CompatApiConfig> compatApis,
        List<String> effectiveSettings,
        List<String> inputWarnings) {
    public static final String INSECURE = "insecure";

    public NodeConfig {
        inputWarnings = List.copyOf(inputWarnings);
        boolean isReplica = node.replica().isPresent();
        if (cluster.find(node.id()).isPresent() == isReplica) {
            List<String> ids = cluster.members().stream().map(ClusterMember::id).toList();
            throw new ConfigException(
                    "node.id",
                    node.id(),
                    (isReplica ? "for a replica, none" : "one") + " of the cluster.members " + ids);
        }
        Stream.of(tls.cert(), tls.key(), tls.ca(), tls.nodesCa(), auth.operators(), backup.dir())
                .flatMap(Optional::stream)
                .forEach(audit::requireOtherThan);
        boolean hasHttp = node.replica()
                .or(() -> cluster.find(node.id()))
                .flatMap(ClusterMember::http)
                .isPresent();
        for (CompatApiConfig protocol : compatApis) {
            if (protocol.enabled() && !protocol.hasOwnPort() && !hasHttp) {
                throw new ConfigException(protocol.portKey(), 0, "a port, since this node has no address for http");
            }
        }
    }

    /** Declares and reads all sections, in the order of the reference. The last two suppliers are called after that. */
    static NodeConfig read(
            TypedConfigReader values,
            Supplier<List<ClusterMember>> members,
            Supplier<List<String>> effectiveSettings,
            Supplier<List<String>> inputWarnings) {
        ClusterConfig cluster = ClusterConfig.read(values, members);
        LocalNodeConfig node = LocalNodeConfig.read(values);
        return new NodeConfig(
                cluster.withStoredId(node.dataDir()),
                node,
                MembershipConfig.read(values),
                ReplicasConfig.read(values),
                RaftConfig.read(values),
                DiskConfig.read(values),
                BackupConfig.read(values, node.dataDir()),
                LeaseConfig.read(values),
                DeduplicationConfig.read(values),
                SelfPreservationConfig.read(values),
                ConsistencyCheckConfig.read(values),
                WatchConfig.read(values),
                KeyValueConfig.read(values),
                FederationConfig.read(values),
                LimitsConfig.read(values),
                readInsecure(values),
                TlsConfig.read(values),
                AuthConfig.read(values),
                WebUiConfig.read(values),
                RateLimitConfig.read(values),
                AuditConfig.read(values, node.dataDir()),
                HealthCheckConfig.read(values),
                EurekaConfig.read(values),
                ConsulConfig.read(values),
                DnsConfig.read(values),
                XdsConfig.read(values),
                ShutdownConfig.read(values),
                LoggingConfig.read(values),
                CompatApiConfig.all(values),
                effectiveSettings.get(),
                inputWarnings.get());
    }

    private static boolean readInsecure(TypedConfigReader values) {
        return values.section("", "Running without security", "").flag(INSECURE, false, """
                A node that listens beyond loopback or has credentials [needs](../operations/security.md) `tls.mode: required` and
                `auth.mode: closed`. This setting lets it start without them. Without access control, anyone who can reach its ports can read
                and change all data.""");
    }

    public TrustedProxies proxies() {
        return auth.proxies();
    }

    /** Returns the id and addresses under which clients and other nodes know this node. */
    public ClusterMember self() {
        return node.replica().or(() -> cluster.find(node.id())).orElseThrow();
    }

    /**
     * Returns the address to which this node binds for one of its advertised addresses. No member on another machine can use a loopback
     * address for peers or Raft, so {@code node.bind-host} does not open such a port to the network.
     */
    public HostPort bind(HostPort advertised) {
        boolean staysOnLoopback = HostPort.isLoopback(advertised.host())
                && !HostPort.isLoopback(node.bindHost())
                && node.replica().isEmpty()
                && (advertised.equals(self().peer()) || advertised.equals(self().raft()));
        return node.bindHost().isEmpty() || staysOnLoopback ? advertised : advertised.withHost(node.bindHost());
    }

    /** Returns an address on which this node listens and that is not known to be a loopback address. Blocks to resolve host names. */
    public Optional<HostPort> findListenerBeyondLoopback() {
        return self().addresses().byPort().values().stream()
                .map(this::bind)
                .filter(bound -> {
                    InetAddress resolved = new InetSocketAddress(bound.host(), bound.port()).getAddress();
                    return resolved == null || !resolved.isLoopbackAddress();
                })
                .findFirst();
    }

    /** Returns the cluster-wide settings that this node proposes when it is the leader. */
    public ClusterSettings clusterSettings() {
        return new ClusterSettings(
                lease.grace().toMillis(),
                requests.window().toMillis(),
                requests.maxEntries(),
                limits.maxInstancesPerService(),
                limits.maxInstances(),
                storm.percent(),
                storm.minExpiries(),
                storm.maxDuration().toMillis());
    }

    /** Returns one-line warnings about settings that are valid but probably unintended. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(inputWarnings);
        warnings.addAll(SettingConflicts.warnings(this));
        int voters = cluster.members().size();
        if (voters % 2 == 0) {
            warnings.add("cluster.members: " + voters + " members tolerate no more failures than " + (voters - 1)
                    + " would (recommended: 1, 3 or 5)");
        }
        if (!eureka.protocol().enabled() && !eureka.peers().isEmpty()) {
            warnings.add(
                    "eureka.peers is set, but eureka.enabled is false: nothing is replicated (set eureka.enabled: true)");
        }
        if (!consul.protocol().enabled() && consul.bridge().isPresent()) {
            warnings.add(
                    "consul.bridge is set, but consul.enabled is false: nothing is copied (set consul.enabled: true)");
        }
        return warnings;
    }
}
