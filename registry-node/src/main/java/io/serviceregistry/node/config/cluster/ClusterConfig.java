package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.Setting;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The configured id and initial voting members of a cluster.
 *
 * @param id the effective id: {@code configuredId}, or the {@link #recoveredId} stored in the data directory
 * @param configuredId the value of {@code cluster.id}
 */
public record ClusterConfig(String id, List<ClusterMember> members, String configuredId) implements ClusterTopology {
    /** The syntax of cluster ids and node ids, for error messages. */
    public static final String ID_RULE = "1..64 of [A-Za-z0-9._-]";

    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /** Maximum number of voters. More voters make every write wait for more acknowledgements, and five tolerate the loss of two. */
    public static final int MAX_MEMBERS = 5;

    public ClusterConfig {
        members = List.copyOf(members);
        checkId("cluster.id", id);
        if (members.isEmpty() || members.size() > MAX_MEMBERS) {
            throw new ConfigException(
                    "cluster.members",
                    "cluster.members: " + members.size()
                            + " members (expected: 1, 3 or 5; 2 and 4 work, but gain nothing)");
        }
        Map<String, String> seen = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            ClusterMember member = members.get(i);
            String key = "cluster.members[" + i + "].";
            checkId(key + "id", member.id());
            checkUnique(seen, key + "id", member.id());
            member.addresses()
                    .byPort()
                    .forEach((port, address) -> checkUnique(seen, key + port.key(), address.toString()));
        }
    }

    /** Creates the configuration of a cluster whose id was not changed by a disaster recovery. */
    public ClusterConfig(String id, List<ClusterMember> members) {
        this(id, members, id);
    }

    /** Returns the id of the cluster that replaces this one after the loss of a majority, such as {@code prod-r5c01d2e9}. */
    public String recoveredId(int hashOfBackup) {
        return recoveredPrefix(configuredId) + HexFormat.of().toHexDigits(hashOfBackup);
    }

    /** Returns true for the configured id, and for every {@link #recoveredId}. */
    public boolean isConfiguredOrRecovered(String clusterId) {
        return isSameOrRecovered(configuredId, clusterId);
    }

    /** Returns a cluster id without the suffix that a recovery adds. */
    public static String withoutRecoverySuffix(String clusterId) {
        return clusterId.replaceFirst("-r[0-9a-f]{8}$", "");
    }

    public static boolean isSameOrRecovered(String configuredId, String clusterId) {
        return clusterId.equals(configuredId)
                || clusterId.matches(Pattern.quote(recoveredPrefix(configuredId)) + "[0-9a-f]{8}");
    }

    /** Truncates the configured id so that the hash suffix fits into the 64 characters of an id. */
    private static String recoveredPrefix(String configuredId) {
        return configuredId.substring(0, Math.min(configuredId.length(), 54)) + "-r";
    }

    /** Returns a copy with the cluster id stored in the data directory if that is a {@link #recoveredId}, and an equal value otherwise. */
    public ClusterConfig withStoredId(Path dataDir) {
        return NodeIdentityFile.find(dataDir)
                .map(owner -> owner.getProperty("cluster.id"))
                .filter(this::isConfiguredOrRecovered)
                .map(stored -> new ClusterConfig(stored, members, configuredId))
                .orElse(this);
    }

    /** Returns true if the text is a valid cluster id or node id. */
    public static boolean isValidId(String text) {
        return ID.matcher(text).matches();
    }

    private static void checkId(String key, String id) {
        if (!isValidId(id)) {
            throw new ConfigException(key, id, ID_RULE);
        }
    }

    private static void checkUnique(Map<String, String> seen, String key, String value) {
        String other = seen.putIfAbsent(value, key);
        if (other != null) {
            throw new ConfigException(key, value, "different from " + other);
        }
    }

    public static ClusterConfig read(TypedConfigReader values, Supplier<List<ClusterMember>> members) {
        SettingsSection section = values.section("cluster", "Cluster", """
                This section must be the same on every node when the cluster is bootstrapped. Later, `cluster.members` may differ while you
                [add or move a node](../operations/members.md).""");
        section.required("cluster.id", Setting.Type.TEXT, """
                The cluster id, which keeps nodes and clients of different clusters apart: 1 to 64 letters, digits, dots, dashes or
                underscores.""");
        section.required(ConfigKeys.MEMBERS, Setting.Type.MEMBERS, """
                The voting [members](configuration.md#list-the-members): 1, 3 or 5. Each has an id, which must never be reused for another
                node, and the host at which other nodes and clients reach it.""");
        return new ClusterConfig(values.text("cluster.id"), members.get());
    }
}
