package io.serviceregistry.node.config;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.EurekaConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the settings of a node for display, after the file, the environment and the defaults were merged. */
final class EffectiveSettings {
    private EffectiveSettings() {}

    /** Returns one line for each key. A setting can contain a secret only in a URL; all other secrets are in files. */
    static List<String> of(TypedConfigReader values, List<ClusterMember> members) {
        List<String> lines = new ArrayList<>();
        DeclaredSettings.DEFAULTS.forEach((key, byDefault) -> {
            Stream<String> items = switch (key) {
                case ConfigKeys.MEMBERS -> members.stream().map(each -> each.id() + " (" + each.addresses() + ")");
                case EurekaConfig.PEERS ->
                    EurekaConfig.parsePeers(values.list(key)).stream().map(ServerUrl::toString);
                case ConfigKeys.JWT_ISSUERS -> values.mappings(key).stream().map(EffectiveSettings::describe);
                default -> values.explicitValues(key).stream().map(EffectiveSettings::withoutCredentials);
            };
            String value = items.collect(Collectors.joining(", "));
            lines.add(key + ": " + (value.isEmpty() || value.equals(byDefault) ? byDefault + " # default" : value));
        });
        return List.copyOf(lines);
    }

    private static String describe(TypedConfigReader entry) {
        return entry.explicitKeys().stream()
                .flatMap(key -> entry.explicitValues(key).stream()
                        .map(value -> key.substring(key.lastIndexOf('.') + 1) + ": " + withoutCredentials(value)))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String withoutCredentials(String value) {
        return value.contains("://") ? ConfigException.redacted(value) : value;
    }
}
