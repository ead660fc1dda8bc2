package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.cluster.LocalNodeConfig;
import io.serviceregistry.node.config.cluster.MembershipConfig;
import io.serviceregistry.node.config.cluster.UpgradeConfig;
import io.serviceregistry.node.config.value.TrustedProxies;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The single list of all configuration keys and their defaults. The keys are documented in cluster-config/node.yaml. */
public final class ConfigKeys {

    public static final String MEMBERS = "cluster.members";

    /** The only key for which an empty value has a meaning: listen on the hosts of the node's advertised addresses. */
    public static final String BIND_HOST = "node.bind-host";

    private static final Set<String> REQUIRED = Set.of("cluster.id", MEMBERS, "node.id", "node.data-dir");

    /** The default value of each key. Empty if the key is required, or unset by default. */
    public static final Map<String, String> DEFAULTS = defaults();

    private ConfigKeys() {}

    private static Map<String, String> defaults() {
        Map<String, String> keys = new LinkedHashMap<>();
        keys.put("cluster.id", "");
        keys.put(MEMBERS, "");
        keys.put("node.id", "");
        keys.put("node.data-dir", "");
        keys.put(BIND_HOST, "");
        keys.put(LocalNodeConfig.ZONE, "");
        keys.put(MembershipConfig.AUTO_REPLACE, "false");
        keys.put(MembershipConfig.ALLOW_BOOTSTRAP, "true");
        keys.put(UpgradeConfig.AUTO_FINALIZE, "true");
        keys.put("raft.election-timeout-min", "500ms");
        keys.put("raft.election-timeout-max", "1000ms");
        keys.put("raft.request-timeout", "2s");
        keys.put("raft.snapshot-entries", "100000");
        keys.put("raft.snapshot-size", "64MB");
        keys.put("raft.snapshot-interval", "10m");
        keys.put("raft.snapshot-commands", "10000");
        keys.put("raft.log-segment-size", "4MB");
        keys.put("raft.preserved-log-entries", "20000");
        keys.put("disk.slow-after", "1s");
        keys.put("disk.failed-after", "30s");
        keys.put(BackupConfig.DIR, "");
        keys.put(BackupConfig.INTERVAL, "1h");
        keys.put(BackupConfig.KEEP, "24");
        keys.put("lease.tick", "50ms");
        keys.put("lease.grace", "5s");
        keys.put("requests.window", "10m");
        keys.put("requests.max-remembered", "1000000");
        keys.put("storm.percent", "50");
        keys.put("storm.min-lapses", "5");
        keys.put("storm.max-hold", "10m");
        keys.put("agreement.interval-entries", "20");
        keys.put("watch.history-changes", "100000");
        keys.put("watch.history-size", "64MB");
        keys.put("watch.max-watches", "10000");
        keys.put("kv.enabled", "false");
        keys.put("kv.max-size", "32MB");
        keys.put("kv.max-keys", "50000");
        keys.put("kv.max-value-size", "512KB");
        keys.put("kv.max-writes-per-second", "200");
        keys.put("kv.max-write-size-per-second", "1MB");
        keys.put("federation.stale-after", "30s");
        keys.put("federation.prefer-stale-local", "false");
        keys.put("federation.max-instances", "250000");
        keys.put("federation.max-size", "512MB");
        keys.put("limits.max-instances-per-service", "100000");
        keys.put("limits.max-instances", "1000000");
        keys.put("limits.lane-commands", "20000");
        keys.put("limits.lane-size", "32MB");
        keys.put("limits.max-request-size", "1MB");
        keys.put("limits.max-calls-per-connection", "1000");
        keys.put("limits.max-connections", "0");
        keys.put("limits.max-connections-per-address", "100000");
        keys.put("tls.mode", "off");
        keys.put(TlsConfig.CERT, "");
        keys.put(TlsConfig.KEY, "");
        keys.put(TlsConfig.CA, "");
        keys.put(TlsConfig.NODES_CA, "");
        keys.put("tls.reload-every", "10s");
        keys.put("tls.connection-age", "1h");
        keys.put(AuthConfig.MODE, "open");
        keys.put(AuthConfig.OPERATORS, "");
        keys.put(TrustedProxies.KEY, "");
        keys.put(JwtConfig.ISSUER, "");
        keys.put(JwtConfig.AUDIENCE, "");
        keys.put(JwtConfig.KEYS, "");
        keys.put(JwtConfig.KEYS_CA, "");
        keys.put(JwtConfig.KEYS_TOKEN_FILE, "");
        keys.put(JwtConfig.CLAIM, "sub");
        keys.put(WebUiConfig.ORIGINS, "");
        keys.put("budget.reads", "200000");
        keys.put("budget.writes", "50000");
        keys.put("budget.renewals", "200000");
        keys.put("budget.watches", "20000");
        keys.put(AuditConfig.FILE, "");
        keys.put("audit.max-size", "64MB");
        keys.put(HealthCheckConfig.ALLOW, "");
        keys.put("eureka.enabled", "false");
        keys.put("eureka.port", "0");
        keys.put("eureka.namespace", "default");
        keys.put(EurekaConfig.PEERS, "");
        keys.put("consul.enabled", "false");
        keys.put("consul.port", "0");
        keys.put("consul.namespace", "default");
        keys.put(ConsulConfig.BRIDGE, "");
        keys.put(ConsulConfig.DATACENTER, "dc1");
        keys.put(ConsulConfig.VERSION, ConsulConfig.DEFAULT_VERSION);
        keys.put("dns.enabled", "false");
        keys.put("dns.port", "8600");
        keys.put("dns.namespace", "default");
        keys.put(DnsConfig.DOMAIN, "consul");
        keys.put(DnsConfig.TTL, "0s");
        keys.put(DnsConfig.MAX_UDP_BYTES, "1232");
        keys.put(DnsConfig.ONLY_PASSING, "false");
        keys.put(DnsConfig.WEIGHT_SCALE, "1");
        keys.put(DnsRecursionConfig.RECURSORS, "");
        keys.put(DnsRecursionConfig.CLIENTS, "127.0.0.0/8, ::1");
        keys.put("xds.enabled", "false");
        keys.put("xds.push-interval", "100ms");
        keys.put("xds.max-push-size-per-second", "20MB");
        keys.put("xds.max-staleness", "15s");
        keys.put("stop.drain", "5s");
        keys.put("stop.leadership", "3s");
        keys.put("stop.close", "10s");
        keys.put("log.format", "text");
        keys.put("log.level", "info");
        return keys;
    }

    public static boolean isRequired(String key) {
        return REQUIRED.contains(key);
    }

    /** Returns the name of the environment variable that overrides a key. */
    public static String envVariable(String key) {
        return "REGISTRY_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /** Returns the names of the top-level configuration sections. */
    public static SortedSet<String> sections() {
        SortedSet<String> sections = new TreeSet<>();
        DEFAULTS.keySet().forEach(key -> sections.add(key.substring(0, key.indexOf('.'))));
        return sections;
    }

    /** Returns the candidate that is most similar to a misspelled name, or empty if none is similar enough. */
    public static Optional<String> nearest(String written, Iterable<String> candidates) {
        String nearest = null;
        int least = Math.max(2, written.length() / 3) + 1;
        for (String candidate : candidates) {
            int editDistance = editDistance(written, candidate);
            if (editDistance < least) {
                least = editDistance;
                nearest = candidate;
            }
        }
        return Optional.ofNullable(nearest);
    }

    /** Returns the Levenshtein distance between two strings. */
    public static int editDistance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
