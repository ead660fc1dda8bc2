package io.serviceregistry.node.config;

import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.TypedConfigReader;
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
            NodeConfig config = parse(TextFileReader.read(file), environment);
            config.audit().requireOtherThan(file);
            return config;
        } catch (ConfigException e) {
            throw new ConfigException(e.key().orElse(null), file + ": " + e.getMessage());
        } catch (InvalidTextException e) {
            throw new ConfigException(null, file + ": " + e.getMessage());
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
        MergedConfigValues sources = new MergedConfigValues(yaml, environment);
        try {
            return build(sources);
        } catch (ConfigException e) {
            throw sources.withVariable(e);
        }
    }

    private static NodeConfig build(MergedConfigValues sources) {
        TypedConfigReader values = sources.values();
        return NodeConfig.read(
                values,
                sources::members,
                () -> EffectiveSettings.of(values, sources.members()),
                () -> Stream.of(values.warnings(), ConfigLinter.warnings(sources, values))
                        .flatMap(List::stream)
                        .map(MessageEscaper::escapeMessage)
                        .toList());
    }
}
