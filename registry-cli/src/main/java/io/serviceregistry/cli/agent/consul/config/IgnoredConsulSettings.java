package io.serviceregistry.cli.agent.consul.config;

import static io.serviceregistry.internal.consul.ConsulObject.normalize;

import io.serviceregistry.cli.agent.consul.config.ConsulSettingConsequences.Rule;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.cli.text.SecretRedactor;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects the settings of Consul's files that the agent ignores, and separates the harmless from the lost ones. Never reports a value. */
final class IgnoredConsulSettings {
    private final Map<Path, Set<String>> harmless = new LinkedHashMap<>();
    /** The lost settings by their normalized names. */
    private final Map<String, LostConsulSetting> lost = new LinkedHashMap<>();

    /** Adds the settings of a file that the agent has not read. */
    void addUnread(Path file, ConsulFields root) {
        root.forEachUnread((name, value) -> add(file, name, value));
    }

    void add(LostConsulSetting setting) {
        lost.put(normalize(setting.name()), setting);
    }

    List<LostConsulSetting> lost() {
        return List.copyOf(lost.values());
    }

    /** Returns one line for each file that has harmless settings. */
    List<String> describeHarmless() {
        return harmless.entrySet().stream()
                .map(file -> file.getKey() + ": ignoring settings that are not needed: "
                        + String.join(", ", file.getValue()))
                .toList();
    }

    /** Adds a setting, or the settings within it. */
    void add(Path file, String name, YamlValue value) {
        if (!value.isText() && ConsulSettingConsequences.hasRulesWithin(name)) {
            value.children()
                    .forEach(child ->
                            add(file, value.isList() ? name : name + '.' + SecretRedactor.key(child.key()), child));
            return;
        }
        Optional<Rule> rule = ConsulSettingConsequences.findRule(name)
                .or(() -> Optional.of(ConsulSettingConsequences.UNKNOWN)
                        .filter(any -> !ConsulSettingConsequences.isHarmless(name)))
                .filter(found -> takesEffect(value, found));
        if (rule.isPresent()) {
            add(new LostConsulSetting(name, value.location(), rule.get().consequence()));
            return;
        }
        if (value.isText()) { // as in Consul, a later value replaces an earlier one, but lists and objects are merged
            lost.remove(normalize(name));
        }
        harmless.computeIfAbsent(file, absent -> new LinkedHashSet<>()).add(name);
    }

    private static boolean takesEffect(YamlValue value, Rule rule) {
        return value.isText()
                ? !rule.harmlessValue().matcher(value.text().strip()).matches()
                : value.children().stream().anyMatch(child -> takesEffect(child, rule));
    }
}
