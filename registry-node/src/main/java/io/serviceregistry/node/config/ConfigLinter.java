package io.serviceregistry.node.config;

import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.section.EurekaConfig;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds configuration values that are valid but probably unintended. The warnings quote no values, which may be secrets. */
final class ConfigLinter {
    private static final Pattern IN_QUOTES = Pattern.compile("(?s)([\"']).*\\1");

    private ConfigLinter() {}

    static List<String> warnings(MergedConfigValues sources, TypedConfigReader values) {
        List<String> warnings = new ArrayList<>();
        sources.tags()
                .forEach((place, tag) ->
                        warnings.add(place + ": the YAML tag !" + tag + " has no effect; the text after it is used"));
        for (String key : DeclaredSettings.DEFAULTS.keySet()) {
            List<String> texts = values.explicitValues(key);
            if (texts.stream()
                    .anyMatch(text -> TypedConfigReader.VARIABLE.matcher(text).find())) {
                warnings.add(
                        key + " seems to contain a variable, but nothing is expanded: write the value itself, or set "
                                + ConfigKeys.envVariable(key));
            }
            if (texts.stream().anyMatch(text -> IN_QUOTES.matcher(text).matches())) {
                warnings.add(key + " starts and ends with a quote, which is read as part of the value");
            }
            if (key.endsWith(".enabled") && texts.isEmpty() && values.text(key).equals("false")) {
                warnOfUnusedKeys(key, values, warnings);
            }
        }
        return warnings;
    }

    /** Warns about keys that have no effect because the {@code enabled} key of their section was omitted. */
    private static void warnOfUnusedKeys(String enabled, TypedConfigReader values, List<String> warnings) {
        String section = enabled.substring(0, enabled.indexOf('.') + 1);
        List<String> unused = DeclaredSettings.DEFAULTS.keySet().stream()
                .filter(key -> key.startsWith(section))
                .filter(key -> !key.equals(ConsulConfig.DATACENTER)) // DNS uses it too
                // NodeConfig warns about these two keys, even if "enabled" is explicitly false.
                .filter(key -> !key.equals(EurekaConfig.PEERS) && !key.equals(ConsulConfig.BRIDGE))
                .filter(key -> values.explicitValues(key).stream()
                        .anyMatch(text -> !text.equals(DeclaredSettings.DEFAULTS.get(key))))
                .toList();
        if (!unused.isEmpty()) {
            warnings.add(String.join(", ", unused) + ": no effect without " + enabled + ": true");
        }
    }
}
