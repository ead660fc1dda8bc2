package io.serviceregistry.node.config;

import io.serviceregistry.node.core.model.ClusterSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * The complete configuration of one node.
 *
 * @param inputWarnings one-line warnings about ambiguous or suspicious values, for the log
 */
public record NodeConfig(
        ClusterConfig cluster,
        SelfConfig node,
        MembershipConfig membership,
        RaftConfig raft,
        DiskConfig disk,
        BackupConfig backup,
        LeaseConfig lease,
        RequestsConfig requests,
        StormConfig storm,
        AgreementConfig agreement,
        WatchConfig watch,
        LimitsConfig limits,
        TlsConfig tls,
        AuthConfig auth,
        TrustedProxies proxies,
        BudgetConfig budget,
        AuditConfig audit,
        ChecksConfig checks,
        EurekaConfig eureka,
        ConsulConfig consul,
        DnsConfig dns,
        StopConfig stop,
        LogConfig log,
        List<String> inputWarnings) {
    public NodeConfig {
        inputWarnings = List.copyOf(inputWarnings);
        if (cluster.find(node.id()).isEmpty()) {
            List<String> ids = cluster.members().stream().map(Member::id).toList();
            throw new ConfigException("node.id", node.id(), "one of the cluster.members " + ids);
        }
        boolean hasHttp = cluster.find(node.id()).flatMap(Member::http).isPresent();
        for (DoorConfig door : List.of(eureka.door(), consul.door())) {
            if (door.enabled() && !door.hasOwnPort() && !hasHttp) {
                throw new ConfigException(door.portKey(), 0, "a port, since this node has no address for http");
            }
        }
    }

    /** Returns this node's entry in the list of cluster members. */
    public Member self() {
        return cluster.find(node.id()).orElseThrow();
    }

    /** Returns the address to which this node binds for one of its advertised addresses. */
    public Address bind(Address known) {
        return node.bindHost().isEmpty() ? known : known.on(node.bindHost());
    }

    /** Returns the cluster-wide settings that this node proposes when it is the leader. */
    public ClusterSettings clusterSettings() {
        return new ClusterSettings(
                lease.grace().toMillis(),
                requests.window().toMillis(),
                requests.maxRemembered(),
                limits.maxInstancesPerService(),
                limits.maxInstances(),
                storm.percent(),
                storm.minLapses(),
                storm.maxHold().toMillis());
    }

    /** Returns one-line warnings about settings that are valid but probably unintended. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(inputWarnings);
        int voters = cluster.members().size();
        if (voters % 2 == 0) {
            warnings.add("cluster.members: " + voters + " members tolerate no more failures than " + (voters - 1)
                    + " would (recommended: 1, 3 or 5)");
        }
        if (!tls.mode().takesTls()) {
            tls.findKeyWithFile()
                    .ifPresent(key -> warnings.add(key + " is set, but tls.mode is off: nothing is encrypted"));
        }
        if (auth.closed() && tls.mode().takesPlaintext()) {
            warnings.add("auth.mode is closed, but tls.mode is not required: the peer and raft ports accept"
                    + " unauthenticated requests");
        }
        if (!eureka.door().enabled() && !eureka.peers().isEmpty()) {
            warnings.add(
                    "eureka.peers is set, but eureka.enabled is false: nothing is replicated (set eureka.enabled: true)");
        }
        if (!consul.door().enabled() && consul.bridge().isPresent()) {
            warnings.add(
                    "consul.bridge is set, but consul.enabled is false: nothing is copied (set consul.enabled: true)");
        }
        if (consul.bridge().filter(url -> url.userInfo().contains("://")).isPresent()) {
            warnings.add("consul.bridge seems to have several URLs, but accepts only one: all text before the last"
                    + " host is sent as the token");
        }
        return warnings;
    }
}
