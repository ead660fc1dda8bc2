package io.serviceregistry.node.config;

import io.serviceregistry.node.config.YamlDocument.Conversion;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.NodeIdentityFile;
import io.serviceregistry.node.config.section.AuditConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Keeps configuration files working that were written for releases in which YAML 1.1 converted unquoted scalars: 1.10 to 1.1, 010 to 8, no
 * to false.
 *
 * <p>The literal text is used, with two exceptions. A data directory that was created with converted ids keeps them, because its log and
 * the other nodes use them. And if the literal text is invalid but the converted value is valid, such as the port 0x35, the converted value
 * is used. If the two differ in meaning, a warning states which one is used.
 */
final class LegacyScalarResolver {
    private static final Set<String> OWN_IDENTITY = Set.of("cluster.id", "node.id", "node.data-dir");

    private final String yaml;
    private final Map<String, String> environment;
    private final MergedConfigValues literal;
    private final Map<String, Conversion> conversions;
    private final Set<String> converted = new HashSet<>();

    LegacyScalarResolver(String yaml, Map<String, String> environment) {
        this.yaml = yaml;
        this.environment = environment;
        literal = sources(Set.of());
        conversions = literal.conversions();
    }

    /** Chooses the literal or the converted value of each scalar, and builds the configuration with the resulting warnings. */
    NodeConfig resolve(BiFunction<MergedConfigValues, List<String>, NodeConfig> build) {
        resolveIdentity();
        Map<String, ConfigException> literalErrors = new HashMap<>();
        while (true) {
            MergedConfigValues sources = converted.isEmpty() ? literal : sources(converted);
            try {
                return build.apply(sources, warnings());
            } catch (ConfigException e) {
                String key = e.key().orElse("");
                if (!conversions.containsKey(key) || isIdentity(key) || !converted.add(key)) {
                    throw sources.withVariable(literalErrors.getOrDefault(key, e));
                }
                literalErrors.put(key, e);
            }
        }
    }

    private void resolveIdentity() {
        List<String> identity = conversions.keySet().stream()
                .filter(LegacyScalarResolver::isIdentity)
                .toList();
        if (identity.isEmpty()) {
            return;
        }
        if (ownsDirectory(sources(Set.copyOf(identity)).values())) {
            converted.addAll(identity);
        } else if (identity.stream().noneMatch(OWN_IDENTITY::contains)) {
            // The data directory stores only the cluster id and its own node id, so the next start could not determine
            // which interpretation of another member's id was used.
            throw new ConfigException(
                    identity.get(0),
                    conversions.entrySet().stream()
                            .filter(entry -> isIdentity(entry.getKey()))
                            .map(entry ->
                                    "%s: %s is ambiguous (write it in quotes: \"%2$s\", or \"%s\" if that has been the id so far)"
                                            .formatted(
                                                    entry.getKey(),
                                                    entry.getValue().literal(),
                                                    entry.getValue().converted()))
                            .collect(Collectors.joining("; ")));
        }
    }

    private static boolean isIdentity(String path) {
        return OWN_IDENTITY.contains(path) || (path.startsWith(ConfigKeys.MEMBERS) && path.endsWith(".id"));
    }

    private static boolean ownsDirectory(TypedConfigReader values) {
        try {
            Properties owner = NodeIdentityFile.in(values.directory("node.data-dir"))
                    .read()
                    .orElseGet(Properties::new);
            return ClusterConfig.isSameOrRecovered(values.text("cluster.id"), owner.getProperty("cluster.id", ""))
                    && values.text("node.id").equals(owner.getProperty("node.id"));
        } catch (IOException | ConfigException e) {
            return false; // no directory yet, or an error that is reported later
        }
    }

    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        conversions.forEach((path, value) -> {
            if (converted.contains(path)) {
                warnings.add("%s: %s is read as %s, as in earlier releases: write \"%3$s\", in quotes"
                        .formatted(path, value.literal(), value.converted()));
            } else if (changesMeaning(path, value)) {
                warnings.add(
                        "%s: %s is read as typed, but earlier releases read it as %s: put the value that you mean in quotes"
                                .formatted(path, value.literal(), value.converted()));
            }
        });
        return warnings;
    }

    private static boolean changesMeaning(String path, Conversion value) {
        String byDefault = DeclaredSettings.DEFAULTS.get(path);
        if (byDefault == null) {
            return isIdentity(path); // earlier releases accepted no other lists
        }
        if (byDefault.matches("[0-9]+")) {
            return !value.literal().replaceAll("^\\+?0*(?=[0-9])|_", "").equals(value.converted());
        }
        // AuditConfig has its own warning for words such as off.
        boolean isSwitch = byDefault.matches("true|false|off") || path.equals(AuditConfig.FILE);
        return !isSwitch || !value.converted().matches("true|false");
    }

    private MergedConfigValues sources(Set<String> convert) {
        return new MergedConfigValues(yaml, environment, convert);
    }
}
