package io.serviceregistry.node.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.internal.spelling.EditDistance;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The values of a YAML file, overridden key by key by environment variables.
 *
 * <p>An unknown or duplicate key in the file is an error. Other programs share the environment, so an unknown variable is ignored unless
 * it looks like a typing error. An empty value counts as unset.
 */
final class MergedConfigValues {
    private final Map<String, String> environment;
    private final YamlDocument document;
    private final Map<String, JsonNode> values = new LinkedHashMap<>();
    private final Set<String> overridden = new HashSet<>();
    private @Nullable List<ClusterMember> members;

    MergedConfigValues(String yaml, Map<String, String> environment) {
        this.environment = environment;
        document = YamlDocument.parse(yaml);
        readFile(document.root());
        readEnvironment();
    }

    TypedConfigReader values() {
        return new TypedConfigReader(values);
    }

    List<ClusterMember> members() {
        if (members == null) {
            throw TypedConfigReader.missing(ConfigKeys.MEMBERS);
        }
        return members;
    }

    /** Returns the custom YAML tags by path, except those of values that the environment overrides. */
    Map<String, String> tags() {
        Map<String, String> tags = new LinkedHashMap<>(document.tags());
        tags.keySet().removeIf(path -> overridden.contains(keyOf(path)));
        return tags;
    }

    /** Adds the name of the environment variable to the error if the invalid value comes from the environment. */
    ConfigException withVariable(ConfigException e) {
        String path = e.key().orElse("");
        String variable = ConfigKeys.envVariable(keyOf(path));
        return environment.getOrDefault(variable, "").isBlank()
                ? e
                : new ConfigException(path, e.getMessage() + ", from " + variable);
    }

    private static String keyOf(String path) {
        int index = path.indexOf('[');
        return index < 0 ? path : path.substring(0, index);
    }

    private void readFile(JsonNode root) {
        if (root.isMissingNode()) {
            return;
        }
        if (!root.isObject()) {
            throw new ConfigException("the file", root, "sections such as cluster and node");
        }
        root.properties().forEach(section -> readSection(section.getKey(), section.getValue()));
    }

    private void readSection(String name, JsonNode section) {
        if (!DeclaredSettings.TOP_LEVEL_NAMES.contains(name)) {
            throw ConfigKeys.unknownKey(name, DeclaredSettings.TOP_LEVEL_NAMES);
        }
        if (DeclaredSettings.DEFAULTS.containsKey(name)) {
            readKey(name, section);
            return;
        }
        if (section.isNull()) {
            return; // all keys of the section are commented out
        }
        if (!section.isObject()) {
            throw new ConfigException(name, section, "a section with keys of its own");
        }
        section.properties().forEach(field -> readKey(name + "." + field.getKey(), field.getValue()));
    }

    private void readKey(String key, JsonNode value) {
        if (!DeclaredSettings.DEFAULTS.containsKey(key)) {
            throw ConfigKeys.unknownKey(key, DeclaredSettings.DEFAULTS.keySet());
        }
        if (value.isNull()) {
            return;
        }
        if (key.equals(ConfigKeys.MEMBERS)) {
            members = MemberListParser.fromFile(value);
        } else {
            values.put(key, value);
        }
    }

    private void readEnvironment() {
        Map<String, String> keys = new HashMap<>();
        DeclaredSettings.DEFAULTS.keySet().forEach(key -> keys.put(ConfigKeys.envVariable(key), key));
        environment.forEach((variable, value) -> {
            String key = keys.get(variable);
            if (key != null) {
                override(key, value);
            } else if (variable.startsWith("REGISTRY_")) {
                ConfigKeys.nearest(variable, keys.keySet())
                        .filter(nearest -> EditDistance.between(variable, nearest) <= 2)
                        .ifPresent(nearest -> {
                            throw new ConfigException(
                                    null, variable + ": no such variable (did you mean " + nearest + "?)");
                        });
            }
        });
    }

    private void override(String key, String value) {
        if (value.isBlank() && !key.equals(ConfigKeys.BIND_HOST)) {
            return; // an empty variable counts as unset
        }
        overridden.add(key);
        if (key.equals(ConfigKeys.MEMBERS)) {
            try {
                members = MemberListParser.fromVariable(value);
            } catch (ConfigException e) {
                throw withVariable(e);
            }
        } else if (key.equals(ConfigKeys.JWT_ISSUERS)) {
            try {
                values.put(key, YamlDocument.parse(value).root());
            } catch (ConfigException e) {
                throw withVariable(new ConfigException(key, key + ": " + e.getMessage()));
            }
        } else {
            values.put(key, TextNode.valueOf(value));
        }
    }
}
