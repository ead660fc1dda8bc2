package io.serviceregistry.cli.kubernetes.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.kubernetes.model.KubeService.Flag;
import io.serviceregistry.cli.kubernetes.model.KubeService.Problem;
import io.serviceregistry.cli.kubernetes.model.KubeService.Scope;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.internal.SelectorSyntax;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a Service from its JSON form. Kubernetes does not validate annotations, so any user who may edit a Service controls them. */
public final class KubeServiceReader {
    private static final Pattern REGISTRY_NAME = Pattern.compile("[A-Za-z0-9._-]{1,255}");
    private static final Pattern VISIBLE_WORD = Pattern.compile("[!-~]{1,128}");
    private static final Pattern ENABLED = Pattern.compile("(?i)true|yes|on|1");
    private static final Pattern DISABLED = Pattern.compile("(?i)false|no|off|0");
    private static final String ANNOTATION_PREFIX = "serviceregistry.io/";
    private static final Set<String> ANNOTATIONS = Set.of(
            KubeMarks.IMPORT,
            KubeMarks.EXPORT,
            KubeMarks.NAME,
            KubeMarks.MERGE,
            KubeMarks.TAGS,
            KubeMarks.WEIGHT,
            KubeMarks.SELECTOR,
            KubeMarks.SERVICE_ENTRY);

    // The registry's limits, less the metadata that the bridge adds. A rejected instance would also miss its status
    // changes.
    private static final int MAX_TAGS = 64;
    private static final int MAX_WEIGHT = 1_000_000;
    private static final int MAX_METADATA_ENTRIES = 60;
    private static final int MAX_METADATA_BYTES = 7 * 1024;

    private final KubeName name;
    private final String uid;
    private final List<Problem> problems = new ArrayList<>();
    private Scope serviceScope = Scope.IMPORT; // of the problems that concern the whole Service
    private Flag serviceEntry = Flag.INVALID;

    private KubeServiceReader(KubeName name, String uid) {
        this.name = name;
        this.uid = uid;
    }

    /**
     * Returns the Service, which is marked as malformed if it cannot be understood.
     *
     * @throws IllegalArgumentException if the object has no valid name
     */
    public static KubeService read(JsonNode json) {
        KubeServiceReader reader = new KubeServiceReader(
                KubeFields.name(json), json.at("/metadata/uid").asText(""));
        try {
            return reader.readFields(json);
        } catch (IllegalArgumentException e) {
            reader.problems.add(new Problem(reader.serviceScope, "Service " + reader.name + ": " + e.getMessage()));
            return reader.withoutAnnotations(false, true);
        }
    }

    /** Returns true if the text is a valid name for a service or a namespace in the registry. */
    public static boolean isRegistryName(String text) {
        return REGISTRY_NAME.matcher(text).matches();
    }

    private KubeService readFields(JsonNode json) {
        JsonNode metadata = json.path("metadata");
        JsonNode annotations = KubeFields.object(metadata, "annotations");
        if (flag(annotations, KubeMarks.IMPORT) == Flag.OFF && annotations.has(KubeMarks.EXPORT)) {
            serviceScope = Scope.SLICES;
        }
        serviceEntry = flag(annotations, KubeMarks.SERVICE_ENTRY);
        boolean imported = isEnabled(annotations, KubeMarks.IMPORT);
        boolean exported = isEnabled(annotations, KubeMarks.EXPORT);
        boolean created = KubeMarks.MANAGER.equals(
                metadata.path("labels").path(KubeMarks.SERVICE_MANAGER_LABEL).asText());
        reportUnknownKeys(annotations);
        if (!annotations.has(KubeMarks.EXPORT)) {
            Stream.of(KubeMarks.SELECTOR, KubeMarks.SERVICE_ENTRY)
                    .filter(annotations::has)
                    .forEach(key -> skip(Scope.SLICES, "key", key, "only together with " + KubeMarks.EXPORT));
        }
        if (!imported && !exported) {
            return withoutAnnotations(created, false);
        }
        String renamed = KubeFields.text(annotations, KubeMarks.NAME).strip();
        KubeFields.require(
                renamed.isEmpty() || isRegistryName(renamed),
                KubeMarks.NAME,
                renamed,
                "up to 255 letters, digits, '.', '_' or '-'");
        JsonNode spec = KubeFields.object(json, "spec");
        List<KubePort> ports = KubeFields.ports(spec);
        if (KubeFields.text(spec, "type").equals("ExternalName")) {
            problems.add(
                    new Problem(serviceScope, "Service " + name + ": a Service of type ExternalName has no endpoints"));
            return withoutAnnotations(created, false);
        }
        if (exported && (!KubeFields.object(spec, "selector").isEmpty() || ports.isEmpty())) {
            problems.add(new Problem(
                    Scope.SLICES, "the export to Service " + name + ": the Service must have a port and no selector"));
            exported = false;
        }
        KubeService.InstanceAttributes attributes =
                new KubeService.InstanceAttributes(tags(annotations), weight(annotations), metadata(annotations));
        return new KubeService(
                name,
                uid,
                KubeFields.text(metadata, "creationTimestamp"),
                imported,
                exported,
                renamed.isEmpty() ? name.name() : renamed,
                isEnabled(annotations, KubeMarks.MERGE),
                created,
                addressTypes(spec),
                clusterIps(spec),
                ports,
                attributes,
                exported ? exportOptions(annotations) : KubeService.ExportOptions.DEFAULT,
                false,
                List.copyOf(problems));
    }

    private KubeService withoutAnnotations(boolean created, boolean malformed) {
        return new KubeService(
                name,
                uid,
                "",
                false,
                false,
                name.name(),
                false,
                created,
                List.of(),
                List.of(),
                List.of(),
                KubeService.InstanceAttributes.DEFAULT,
                malformed
                        ? new KubeService.ExportOptions(null, serviceEntry, List.of())
                        : KubeService.ExportOptions.DEFAULT,
                malformed,
                List.copyOf(problems));
    }

    private KubeService.ExportOptions exportOptions(JsonNode annotations) {
        if (serviceEntry == Flag.INVALID) {
            skip(
                    Scope.SERVICE_ENTRY,
                    KubeMarks.SERVICE_ENTRY,
                    KubeFields.text(annotations, KubeMarks.SERVICE_ENTRY),
                    "true or false");
        }
        List<String> exportTo = serviceEntry == Flag.OFF ? List.of() : exportTo(annotations);
        // A YAML block scalar contains line breaks.
        String selector = KubeFields.text(annotations, KubeMarks.SELECTOR).replaceAll("\\s", " ");
        try {
            return new KubeService.ExportOptions(SelectorSyntax.parse(selector), serviceEntry, exportTo);
        } catch (IllegalArgumentException e) {
            skip(Scope.SLICES, KubeMarks.SELECTOR, selector, String.valueOf(e.getMessage()));
            return new KubeService.ExportOptions(null, serviceEntry, exportTo);
        }
    }

    /**
     * Istio accepts any text in the annotation, but rejects a ServiceEntry with an invalid or repeated namespace, or with "*" (all) or "~"
     * (none) beside another value.
     */
    private List<String> exportTo(JsonNode annotations) {
        String text = KubeFields.text(annotations, KubeMarks.ISTIO_EXPORT_TO);
        if (text.isEmpty()) {
            return List.of();
        }
        Set<String> namespaces = new TreeSet<>();
        for (String entry : text.split(",", -1)) {
            String value = entry.strip();
            if (Set.of(".", "*", "~").contains(value) || KubeName.isDnsLabel(value)) {
                namespaces.add(value.equals(name.namespace()) ? "." : value);
            } else if (!value.isEmpty()) {
                skip(
                        Scope.SERVICE_ENTRY,
                        KubeMarks.ISTIO_EXPORT_TO,
                        value,
                        "namespaces, '.', '*' or '~', separated by commas");
            }
        }
        if (namespaces.contains("*")) {
            return List.of("*");
        }
        return namespaces.isEmpty() || namespaces.contains("~") ? List.of("~") : List.copyOf(namespaces);
    }

    private static List<String> addressTypes(JsonNode spec) {
        List<String> types = new ArrayList<>();
        KubeFields.array(spec, "ipFamilies").forEach(each -> types.add(each.asText()));
        return List.copyOf(types);
    }

    private static List<InetAddress> clusterIps(JsonNode spec) {
        List<InetAddress> addresses = new ArrayList<>();
        KubeFields.array(spec, "clusterIPs")
                .forEach(each -> CidrBlock.findAddress(each.asText()).ifPresent(addresses::add));
        return List.copyOf(addresses);
    }

    private static boolean isEnabled(JsonNode annotations, String key) {
        Flag flag = flag(annotations, key);
        KubeFields.require(
                flag != Flag.INVALID, key, KubeFields.text(annotations, key).strip(), "true or false");
        return flag == Flag.ON;
    }

    private static Flag flag(JsonNode annotations, String key) {
        String value = KubeFields.text(annotations, key).strip();
        if (!annotations.hasNonNull(key) || DISABLED.matcher(value).matches()) {
            return Flag.OFF;
        }
        return ENABLED.matcher(value).matches() ? Flag.ON : Flag.INVALID;
    }

    private void reportUnknownKeys(JsonNode annotations) {
        annotations.fieldNames().forEachRemaining(key -> {
            if (key.startsWith(ANNOTATION_PREFIX) && !ANNOTATIONS.contains(key)) {
                skip(
                        serviceScope,
                        "key",
                        key,
                        "import, export, name, merge, tags, weight, selector or service-entry after "
                                + ANNOTATION_PREFIX);
            }
        });
    }

    private Set<String> tags(JsonNode annotations) {
        Set<String> tags = new TreeSet<>();
        for (String entry : KubeFields.text(annotations, KubeMarks.TAGS).split("[,\\n]", -1)) {
            String tag = entry.strip();
            if (VISIBLE_WORD.matcher(tag).matches() && tags.size() < MAX_TAGS) {
                tags.add(tag);
            } else if (!tag.isEmpty()) {
                skip(
                        Scope.IMPORT,
                        KubeMarks.TAGS,
                        tag,
                        "up to 64 tags of up to 128 visible ASCII characters, separated by commas");
            }
        }
        return tags;
    }

    private int weight(JsonNode annotations) {
        String text = KubeFields.text(annotations, KubeMarks.WEIGHT).strip();
        int weight = text.matches("[0-9]{1,7}") ? Integer.parseInt(text) : 0;
        if (weight >= 1 && weight <= MAX_WEIGHT) {
            return weight;
        }
        if (!text.isEmpty()) {
            skip(Scope.IMPORT, KubeMarks.WEIGHT, text, "1 to " + MAX_WEIGHT);
        }
        return InstanceSpec.DEFAULT_WEIGHT;
    }

    private Map<String, String> metadata(JsonNode annotations) {
        Set<String> keys = new TreeSet<>();
        annotations.fieldNames().forEachRemaining(keys::add);
        keys.removeIf(key -> !key.startsWith(KubeMarks.METADATA_PREFIX));
        Map<String, String> metadata = new TreeMap<>();
        int bytes = 0;
        for (String annotation : keys) {
            String key = annotation.substring(KubeMarks.METADATA_PREFIX.length());
            String value = KubeFields.text(annotations, annotation);
            int size = key.length() + value.getBytes(StandardCharsets.UTF_8).length;
            if (VISIBLE_WORD.matcher(key).matches()
                    && metadata.size() < MAX_METADATA_ENTRIES
                    && bytes + size <= MAX_METADATA_BYTES) {
                metadata.put(key, value);
                bytes += size;
            } else {
                skip(Scope.IMPORT, "metadata", key, "up to 60 entries with 7 KiB in total");
            }
        }
        return metadata;
    }

    private void skip(Scope scope, String annotation, String value, String expected) {
        problems.add(new Problem(
                scope, "an annotation of Service " + name + ": " + KubeFields.describe(annotation, value, expected)));
    }
}
