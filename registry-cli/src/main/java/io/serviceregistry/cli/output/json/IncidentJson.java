package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.HistoryEntry;
import io.serviceregistry.client.HistorySearchPage;
import io.serviceregistry.client.HoldPage;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.LossPage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats the change history, lost instances and self-preservation as JSON. */
public final class IncidentJson {
    private IncidentJson() {}

    /** Returns the output of {@code history}. */
    public static ObjectNode history(
            String namespace, String service, List<HistorySearchPage.Match> matches, boolean more) {
        ObjectNode json = WriteResultJson.empty()
                .put("namespace", orNull(namespace))
                .put("service", orNull(service))
                .put("more", more);
        ArrayNode list = json.putArray("changes");
        for (HistorySearchPage.Match match : matches) {
            HistoryEntry entry = match.change();
            addInstance(list, match.key(), match.zone(), match.endpoint())
                    .put("revision", entry.revision())
                    .put("at", entry.at() == null ? null : entry.at().toString())
                    .put("reason", entry.reason().name())
                    .put("caller", orNull(entry.caller()))
                    .put("user", orNull(entry.user()))
                    .put("address", orNull(entry.address()))
                    .put("detail", entry.detail());
        }
        return json;
    }

    /** Returns the output of {@code losses}, from the last page and the instances of all pages. */
    public static ObjectNode losses(LossPage last, List<LossPage.Loss> losses) {
        ObjectNode json = WriteResultJson.empty().put("total", last.total());
        ArrayNode expiries = json.putArray("mass_expiries");
        for (LossPage.MassExpiry each : last.massExpiries()) {
            expiries.addObject()
                    .put("summary", each.summary())
                    .put("first_at", each.first().toString())
                    .put("last_at", each.last().toString())
                    .put("leases", each.leases())
                    .put("services", each.services())
                    .put("zone", orNull(each.zone()))
                    .put("service", orNull(each.service()))
                    .put("host", orNull(each.host()));
        }
        ArrayNode list = json.putArray("instances");
        for (LossPage.Loss loss : losses) {
            addInstance(list, loss.key(), loss.zone(), loss.endpoint())
                    .put("at", loss.at().toString())
                    .put("lease_expired", loss.leaseExpired())
                    .put("removed", loss.removed())
                    .put("held", loss.held());
        }
        return json;
    }

    /** Returns the output of {@code hold list}. */
    public static ObjectNode holds(List<HoldPage.Hold> holds) {
        ObjectNode json = WriteResultJson.empty();
        ArrayNode list = json.putArray("holds");
        for (HoldPage.Hold hold : holds) {
            ArrayNode zones = list.addObject()
                    .put("namespace", hold.namespace())
                    .put("service", hold.service())
                    .put("remaining_millis", hold.remaining().toMillis())
                    .put("held_instances", hold.held())
                    .put("live_instances", hold.live())
                    .put("min_live_instances", hold.minLive())
                    .putArray("zones");
            hold.zones().forEach(zones::add);
        }
        return json;
    }

    private static ObjectNode addInstance(ArrayNode list, InstanceKey key, String zone, String endpoint) {
        return list.addObject()
                .put("namespace", key.namespace())
                .put("service", key.service())
                .put("instance_id", key.instanceId())
                .put("zone", orNull(zone))
                .put("endpoint", orNull(endpoint));
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
