package io.serviceregistry.node.config;

import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.node.config.value.Setting;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** All settings in the order of their declaration, collected by reading a configuration that has only the required keys. */
final class DeclaredSettings {
    static final List<SettingsSection> SECTIONS;

    /** The names at the top level of a file: those of the sections, and the keys that are in none. */
    static final SortedSet<String> TOP_LEVEL_NAMES = new TreeSet<>();

    /** The default value of each key. Empty if the key is required, or unset by default. */
    static final Map<String, String> DEFAULTS = new LinkedHashMap<>();

    static {
        TextNode id = TextNode.valueOf("a");
        TextNode noDirectory = TextNode.valueOf("/dev/null");
        var values = new TypedConfigReader(Map.of("cluster.id", id, "node.id", id, "node.data-dir", noDirectory));
        NodeConfig.read(values, () -> MemberListParser.fromVariable("a=a:1,a:2,a:3"), List::of, List::of);
        SECTIONS = values.sections();
        for (Setting setting : values.settings()) {
            TOP_LEVEL_NAMES.add(setting.section().isEmpty() ? setting.key() : setting.section());
            DEFAULTS.put(setting.key(), setting.defaultValue());
        }
    }

    private DeclaredSettings() {}
}
