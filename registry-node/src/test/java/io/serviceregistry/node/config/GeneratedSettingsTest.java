package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.node.config.value.Setting;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.testkit.GeneratedFile;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the files that list the node's settings. */
class GeneratedSettingsTest {
    private static final String GENERATED = "# Generated from the declarations of the settings by .ci/generate.\n";
    private static final Pattern LINK = Pattern.compile("\\[([^]\\[]+)]\\(([^)]+)\\)");
    private static final Pattern COMMENT_LINE = Pattern.compile("(\\S.{0,115}|\\S+)(?: |$)");

    /** The settings that tests change to reach a threshold quickly, and that no deployment needs. The manual lists them in the internals. */
    private static final Set<String> FOR_TESTS = Set.of(
            "raft.request-timeout",
            "raft.snapshot-entries",
            "raft.snapshot-interval",
            "raft.snapshot-commands",
            "raft.log-segment-size",
            "lease.tick",
            "agreement.interval-entries",
            "limits.lane-commands");

    private static final String SAMPLE_HEADER = """
            # yaml-language-server: $schema=node.schema.json
            #
            # Every node setting, with its default. The sections `cluster` and `node` are required. An environment variable such as
            # REGISTRY_RAFT_SNAPSHOT_SIZE overrides its key. Configure the same value of a cluster-wide setting on every node.
            # docs/reference/configuration.md describes the syntax of the values.
            #
            """;
    private static final String SAMPLE_MEMBERS = """
            - id: n1
              host: 127.0.0.1
              # Each of these addresses overrides its default:
              # grpc: "127.0.0.1:7401"  # for gRPC clients
              # http: "127.0.0.1:7501"  # for HTTP clients
              # peer: "127.0.0.1:7701"  # for requests from other nodes
              # raft: "127.0.0.1:7601"  # for Raft
            """;

    @Test
    void theSampleFileIsCurrentAndHasTheDefaults() {
        StringBuilder yaml = new StringBuilder(SAMPLE_HEADER + GENERATED);
        for (SettingsSection section : DeclaredSettings.SECTIONS) {
            yaml.append("\n" + comment(section.title() + ". " + section.introduction()));
            yaml.append(section.name().isEmpty() ? "" : section.name() + ":\n");
            for (Setting setting : section.settings()) {
                String allowed = setting.allowedValues().isEmpty() ? "" : "  # " + setting.allowedValues();
                String entry = comment(setting.description()) + setting.name() + ":" + sampleValue(setting) + allowed;
                yaml.append(entry.indent(section.name().isEmpty() ? 0 : 2));
            }
        }
        GeneratedFile.check("cluster-config/node.yaml", yaml.toString());

        String minimal = ConfigFixtures.MINIMAL.replace("}", ", http: '127.0.0.1:7501'}");
        assertThat(NodeConfigLoader.parse(yaml.toString(), Map.of()))
                .isEqualTo(NodeConfigLoader.parse(minimal, Map.of()));
    }

    @Test
    void theReferenceIsCurrent() {
        StringBuilder page = new StringBuilder();
        for (SettingsSection section : DeclaredSettings.SECTIONS) {
            List<Setting> settings = section.settings().stream()
                    .filter(setting -> !FOR_TESTS.contains(setting.key()))
                    .toList();
            if (!settings.isEmpty()) {
                page.append(("\n## " + section.title() + "\n\n" + section.introduction()).stripTrailing());
                page.append("\n\n" + table(settings));
            }
        }
        GeneratedFile.checkSection("docs/reference/configuration.md", "settings", page.toString());
    }

    @Test
    void theListOfSettingsForTestsIsCurrent() {
        List<Setting> settings = DeclaredSettings.SECTIONS.stream()
                .flatMap(section -> section.settings().stream())
                .filter(setting -> FOR_TESTS.contains(setting.key()))
                .toList();

        assertThat(settings).extracting(Setting::key).containsExactlyInAnyOrderElementsOf(FOR_TESTS);
        GeneratedFile.checkSection("docs/internals/settings.md", "settings", table(settings));
    }

    @Test
    void theListOfTheHelmChartIsCurrent() {
        String keys = String.join("\n", DeclaredSettings.DEFAULTS.keySet());
        GeneratedFile.check("cluster-config/helm/settings.txt", GENERATED + keys + "\n");
    }

    @Test
    void theSchemaIsCurrent() {
        GeneratedFile.check("cluster-config/node.schema.json", NodeJsonSchema.generate());
    }

    /** Joins the lines of a description, and replaces each link with its text and its path from the root of the repository. */
    static String plainText(String markdown) {
        return LINK.matcher(markdown.strip().replace('\n', ' '))
                .replaceAll(link -> "$1 (" + URI.create("docs/reference/").resolve(link.group(2)) + ")");
    }

    private static String table(List<Setting> settings) {
        StringBuilder table =
                new StringBuilder("| Key | Default | Allowed values | Description |\n| --- | --- | --- | --- |\n");
        for (Setting setting : settings) {
            String unset = setting.required() ? "required" : "empty";
            String value = setting.defaultValue().isEmpty() ? unset : "`" + setting.defaultValue() + "`";
            String text = setting.description().strip().replace('\n', ' ').replace("|", "\\|");
            table.append("| `%s` | %s | %s | %s |\n".formatted(setting.key(), value, setting.allowedValues(), text));
        }
        return table.toString();
    }

    private static String comment(String markdown) {
        return COMMENT_LINE.matcher(plainText(markdown)).replaceAll("# $1\n");
    }

    private static String sampleValue(Setting setting) {
        String value = setting.defaultValue();
        return switch (setting.key()) {
            case "cluster.id" -> " local";
            case "cluster.members" -> "\n" + SAMPLE_MEMBERS.indent(2);
            case "node.id" -> " n1";
            case "node.data-dir" -> " data/n1";
            // YAML 1.1 tools read these four words as booleans.
            default -> value.matches("(?!(on|off|yes|no)$)[\\w.]+") ? " " + value : " " + TextNode.valueOf(value);
        };
    }
}
