package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.DrainPage;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.StatusOverride;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats status overrides as JSON, for {@code override list} and as part of an instance. */
public final class StatusOverrideJson {
    private StatusOverrideJson() {}

    /** Returns the output of {@code override list}. */
    public static ObjectNode of(AnswerHeader header, List<DrainPage.Entry> overrides) {
        ObjectNode json = WriteResultJson.empty();
        json.put("revision", header.revision());
        json.put("log_index", header.logIndex());
        json.put("node", header.nodeId());
        json.put("registry_time_millis", header.registryTimeMillis());
        ArrayNode list = json.putArray("overrides");
        overrides.forEach(override -> {
            ObjectNode entry = common(override);
            override.exceptServices().forEach(entry.putArray("except_services")::add);
            list.add(entry);
        });
        return json;
    }

    static @Nullable ObjectNode of(@Nullable StatusOverride override) {
        if (override == null) {
            return null;
        }
        return common(new DrainPage.Entry(
                        InstanceSelection.of(override.scope()),
                        override.status(),
                        override.reason(),
                        override.owner(),
                        override.expiresAtMillis(),
                        List.of())
                .withSetBy(override.setBy()));
    }

    private static ObjectNode common(DrainPage.Entry override) {
        ObjectNode json = WriteResultJson.empty();
        json.set("scope", scope(override.selection()));
        json.put("status", override.status().name());
        json.put("reason", override.reason());
        json.put("owner", override.owner());
        json.put("set_by", override.setBy().isEmpty() ? null : override.setBy());
        json.put("expires_at_millis", override.expiresAtMillis() == 0 ? null : override.expiresAtMillis());
        return json;
    }

    /** Returns the JSON object for the scope of an override: its kind, and the names that identify it. */
    static ObjectNode scope(InstanceSelection selection) {
        ObjectNode json = WriteResultJson.empty();
        OverrideScope scope = selection.findScope().orElse(null);
        if (scope == null) {
            return json.put("kind", "GROUP")
                    .put("namespace", selection.namespace())
                    .put("service", selection.service())
                    .put("zone", selection.zone())
                    .put("host", selection.host())
                    .put("selector", selection.selector());
        }
        if (scope instanceof OverrideScope.OfService on) {
            return json.put("kind", "SERVICE").put("namespace", on.namespace()).put("service", on.service());
        }
        if (scope instanceof OverrideScope.OfZone on) {
            return json.put("kind", "ZONE").put("namespace", on.namespace()).put("zone", on.zone());
        }
        json.put("kind", "INSTANCE");
        json.setAll(WriteResultJson.of(((OverrideScope.OfInstance) scope).key()));
        return json;
    }
}
