package io.serviceregistry.cli.apply.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.GrantResource;
import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.QuotaResource;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.internal.admin.Rules;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds configuration files from stored resources. Each entry is read back, so an export never silently changes a resource. */
public final class ApplyFileWriter {

    /** The size at which another file starts. With the largest entry, a file stays below the reader's limit of 3 MiB. */
    private static final int MAX_FILE_BYTES = 1 << 20;

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER, YAMLGenerator.Feature.SPLIT_LINES)
            .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR, YAMLGenerator.Feature.LITERAL_BLOCK_STYLE)
            .build();

    private final ApplySet set;

    /** The text of each entry, without the line that starts its section. */
    private final Map<String, List<String>> sections = new TreeMap<>();

    public ApplyFileWriter(ApplySet set) {
        this.set = set;
    }

    /** Adds an instance, key, quota or grant. If the format cannot express it, adds nothing and returns the reason. */
    public Optional<String> add(ManagedResource resource) throws IOException {
        if (resource instanceof InstanceResource instance) {
            return add("services", instance(instance), resource);
        }
        if (resource instanceof KeyResource key) {
            Optional<String> text =
                    KeyResource.findText(ByteBuffer.wrap(key.entry().value()));
            if (text.isPresent()
                    && add("keys", key(key).put("value", text.get()), key).isEmpty()) {
                return Optional.empty();
            }
            return add(
                    "keys",
                    key(key).put(
                                    "base64",
                                    Base64.getEncoder()
                                            .encodeToString(key.entry().value())),
                    key);
        }
        if (resource instanceof QuotaResource quota) {
            ObjectNode entry = YAML.createObjectNode().put("namespace", quota.namespace());
            quota.fields().forEach((name, limit) -> entry.putPOJO(name, limit));
            return add("quotas", entry, quota);
        }
        return add("grants", grant((GrantResource) resource), resource);
    }

    /**
     * Returns the text of each file by its name.
     *
     * @throws CliException if there are more entries than a set can have
     */
    public Map<String, String> files() throws IOException {
        int count = sections.values().stream().mapToInt(List::size).sum();
        if (count > ApplyFileReader.MAX_RESOURCES) {
            throw new CliException(
                    CliExitCode.USAGE,
                    "USAGE",
                    count + " entries (expected: at most " + ApplyFileReader.MAX_RESOURCES
                            + " in a set; export several sets with --service and --keys)");
        }
        Map<String, String> files = new LinkedHashMap<>();
        sections.forEach((section, texts) -> {
            Iterator<String> entries = texts.iterator();
            for (int number = 1; entries.hasNext(); number++) {
                StringBuilder file = new StringBuilder(section + ":\n");
                for (int bytes = 0; bytes < MAX_FILE_BYTES && entries.hasNext(); ) {
                    String entry = entries.next();
                    file.append(entry);
                    bytes += entry.getBytes(UTF_8).length;
                }
                files.put(section + (number == 1 ? "" : "-" + number) + ".yaml", file.toString());
            }
        });
        files.put("set.yaml", yaml("set", set.name())); // last, so that apply rejects an interrupted export
        return files;
    }

    private Optional<String> add(String section, ObjectNode entry, ManagedResource resource) throws IOException {
        String text = yaml(section, List.of(entry));
        if (text.endsWith("\n...\n")) { // follows a value that ends in blank lines, and would end the document
            text = text.substring(0, text.lastIndexOf("..."));
        }
        if (text.getBytes(UTF_8).length > MAX_FILE_BYTES) {
            return Optional.of("it is too large");
        }
        Map<String, Object> read;
        try {
            read = ApplyFileReader.parse(text, set).resources().get(0).fields();
        } catch (DefinitionException e) {
            return Optional.of(e.getMessage().split(": ", 2)[1]);
        }
        Optional<String> lost = resource.fields().entrySet().stream()
                .filter(field -> !field.getValue().equals(read.get(field.getKey())))
                .findFirst()
                .map(field -> "the format cannot express its " + field.getKey() + " (" + field.getValue() + ')');
        if (lost.isEmpty()) {
            sections.computeIfAbsent(section, name -> new ArrayList<>()).add(text.substring(text.indexOf('\n') + 1));
        }
        return lost;
    }

    private static String yaml(String key, Object value) throws IOException {
        StringWriter text = new StringWriter();
        try (YAMLGenerator yaml = YAML.getFactory().createGenerator(text)) {
            YAML.writeValue(
                    new JsonGeneratorDelegate(yaml, false) {
                        @Override
                        public void writeString(String string) throws IOException {
                            // Only a string in double quotes can have escapes.
                            yaml.configure(
                                    YAMLGenerator.Feature.LITERAL_BLOCK_STYLE,
                                    !TerminalEscaper.needsYamlEscapes(string));
                            super.writeString(string);
                        }
                    },
                    Map.of(key, value));
        }
        return TerminalEscaper.yaml(text.toString());
    }

    private static ObjectNode key(KeyResource key) {
        ObjectNode entry = YAML.createObjectNode().put("key", key.entry().key());
        putUnless(entry, "namespace", key.namespace(), InstanceKey.DEFAULT_NAMESPACE);
        putUnless(entry, "flags", Long.toUnsignedString(key.ownFlags()), "0");
        return entry;
    }

    private static ObjectNode grant(GrantResource resource) {
        ObjectNode entry = YAML.createObjectNode().put("who", resource.grant().getWho());
        resource.grant().getRulesList().stream().map(Rules::format).forEach(entry.putArray("allow")::add);
        putUnless(entry, "note", resource.ownNote(), "");
        return entry;
    }

    private static ObjectNode instance(InstanceResource instance) {
        InstanceSpec spec = instance.spec();
        ObjectNode entry = YAML.createObjectNode()
                .put("service", spec.key().service())
                .put("id", spec.key().instanceId());
        putUnless(entry, "namespace", spec.key().namespace(), InstanceKey.DEFAULT_NAMESPACE);
        putUnless(entry, "endpoints", instance.endpoints(), List.of());
        putUnless(entry, "zone", spec.zone(), "");
        putUnless(entry, "tags", spec.tags(), Set.of());
        putUnless(entry, "exclusive-tags", spec.exclusiveTags(), Set.of());
        putUnless(entry, "metadata", instance.ownMetadata(), Map.of());
        putUnless(entry, "weight", spec.weight(), InstanceSpec.DEFAULT_WEIGHT);
        List<ObjectNode> checks = spec.checks().stream()
                .flatMap(check -> Stream.ofNullable(check.probe()).map(probe -> check(check.name(), probe)))
                .toList();
        putUnless(entry, "checks", checks, List.of());
        return entry;
    }

    private static ObjectNode check(String name, Probe probe) {
        ObjectNode entry = YAML.createObjectNode()
                .put("name", name)
                .put(probe.kind().name().toLowerCase(Locale.ROOT), probe.path());
        putUnless(entry, "endpoint", probe.endpoint(), "");
        putUnless(entry, "method", probe.method(), probe.kind() == Probe.Kind.HTTP ? "GET" : "");
        putUnless(entry, "headers", probe.headers(), Map.of());
        putUnless(entry, "statuses", probe.statuses(), List.of());
        putUnless(entry, "body-contains", probe.bodyContains(), "");
        putUnless(entry, "skip-verify", probe.skipVerify(), false);
        return entry.put("interval", HumanDuration.formatExactly(probe.interval()))
                .put("timeout", HumanDuration.formatExactly(probe.timeout()))
                .put("successes", probe.successes())
                .put("failures", probe.failures());
    }

    private static void putUnless(ObjectNode entry, String key, Object value, Object defaultValue) {
        if (!value.equals(defaultValue)) {
            entry.set(key, YAML.valueToTree(value));
        }
    }
}
