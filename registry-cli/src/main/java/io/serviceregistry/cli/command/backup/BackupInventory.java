package io.serviceregistry.cli.command.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.apply.ResourceKind;
import io.serviceregistry.cli.apply.backup.BackupEntry;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.output.TextTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the resources of a backup for {@code backup inspect}, and optionally lists their names. Never prints a value. */
final class BackupInventory {

    private final boolean list;
    private final Map<String, Map<ResourceKind, Integer>> counts = new TreeMap<>();
    private final Map<ResourceId, String> exclusions = new TreeMap<>();

    BackupInventory(boolean list) {
        this.list = list;
    }

    void add(BackupEntry entry) {
        ResourceId id = entry.resource().id();
        counts.computeIfAbsent(id.namespace(), namespace -> new EnumMap<>(ResourceKind.class))
                .merge(id.kind(), 1, Integer::sum);
        if (list) {
            exclusions.put(id, entry.exclusion());
        }
    }

    /** Prints the backup's metadata, followed by the inventory. */
    void print(CliInvocationContext session, ObjectNode json, TextTable metadata) {
        for (ResourceKind kind : List.of(ResourceKind.KEY, ResourceKind.GRANT)) {
            int total = counts.values().stream()
                    .mapToInt(kinds -> kinds.getOrDefault(kind, 0))
                    .sum();
            json.put(kind + "s", total);
            metadata.row(kind + "s", total);
        }
        List<String> lines = new ArrayList<>(metadata.lines(session.style()));
        lines.add("");
        lines.addAll(namespaces(json.putArray("namespaces")).lines(session.style()));
        if (list) {
            lines.add("");
            lines.addAll(contents(json.putArray("contents")).lines(session.style()));
        }
        session.print(json, lines);
    }

    private TextTable namespaces(ArrayNode json) {
        TextTable table = new TextTable("NAMESPACE", "INSTANCES", "OVERRIDES", "KEYS");
        counts.forEach((namespace, kinds) -> {
            if (!namespace.isEmpty()) {
                int instances = kinds.getOrDefault(ResourceKind.INSTANCE, 0);
                int overrides =
                        kinds.getOrDefault(ResourceKind.OVERRIDE, 0) + kinds.getOrDefault(ResourceKind.WEIGHT, 0);
                int keys = kinds.getOrDefault(ResourceKind.KEY, 0);
                json.addObject()
                        .put("namespace", namespace)
                        .put("instances", instances)
                        .put("overrides", overrides)
                        .put("keys", keys);
                table.row(namespace, instances, overrides, keys);
            }
        });
        return table;
    }

    private TextTable contents(ArrayNode json) {
        TextTable table = new TextTable("KIND", "NAMESPACE", "NAME", "IMPORTABLE");
        exclusions.forEach((id, exclusion) -> {
            json.add(id.toJson().put("importable", exclusion.isEmpty()));
            table.row(
                    id.kind().toString(), id.namespace(), id.name(), exclusion.isEmpty() ? "yes" : "no: " + exclusion);
        });
        return table;
    }
}
