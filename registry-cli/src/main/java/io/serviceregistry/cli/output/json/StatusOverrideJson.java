package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.ListedOverrides;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.proto.v1.Override;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats status overrides as JSON, for {@code override list} and as part of an instance. */
public final class StatusOverrideJson {
    private StatusOverrideJson() {}

    /** Returns the output of {@code override list}. */
    public static ObjectNode of(AnswerHeader header, List<Override> overrides) {
        ObjectNode json = WriteResultJson.empty();
        json.put("revision", header.revision());
        json.put("log_index", header.logIndex());
        json.put("node", header.nodeId());
        json.put("registry_time_millis", header.registryTimeMillis());
        ArrayNode list = json.putArray("overrides");
        overrides.forEach(override -> {
            ObjectNode entry = common(
                    ListedOverrides.selection(override),
                    ListedOverrides.status(override),
                    override.getReason(),
                    override.getOwner(),
                    override.getSetBy(),
                    override.getExpiresAtMillis());
            ListedOverrides.exceptServices(override).forEach(entry.putArray("except_services")::add);
            list.add(entry);
        });
        return json;
    }

    static @Nullable ObjectNode of(@Nullable StatusOverride override) {
        if (override == null) {
            return null;
        }
        return common(
                InstanceSelection.of(override.scope()),
                override.status(),
                override.reason(),
                override.owner(),
                override.setBy(),
                override.expiresAtMillis());
    }

    private static ObjectNode common(
            InstanceSelection selection,
            EffectiveStatus status,
            String reason,
            String owner,
            String setBy,
            long expiresAtMillis) {
        ObjectNode json = WriteResultJson.empty();
        json.set("scope", scope(selection));
        json.put("status", status.name());
        json.put("reason", reason);
        json.put("owner", owner);
        json.put("set_by", setBy.isEmpty() ? null : setBy);
        json.put("expires_at_millis", expiresAtMillis == 0 ? null : expiresAtMillis);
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
