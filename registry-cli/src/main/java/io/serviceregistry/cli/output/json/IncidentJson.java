package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.proto.v1.HistoryEntry;
import io.serviceregistry.proto.v1.Hold;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.ListLossesResponse;
import io.serviceregistry.proto.v1.LostInstance;
import io.serviceregistry.proto.v1.MassExpiry;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats the change history, lost instances and self-preservation as JSON. */
public final class IncidentJson {
    private IncidentJson() {}

    /** Returns the output of {@code history}. */
    public static ObjectNode history(String namespace, String service, List<HistoryEntry> entries, boolean more) {
        ObjectNode json = WriteResultJson.empty()
                .put("namespace", orNull(namespace))
                .put("service", orNull(service))
                .put("more", more);
        ArrayNode list = json.putArray("changes");
        for (HistoryEntry entry : entries) {
            InstanceKey key = InstanceKey.newBuilder()
                    .setNamespace(entry.getNamespace())
                    .setService(entry.getService())
                    .setInstanceId(entry.getInstanceId())
                    .build();
            addInstance(list, key, entry.getZone(), entry.getEndpoint())
                    .put("revision", entry.getRevision())
                    .put("at", entry.getWallMillis() == 0 ? null : time(entry.getWallMillis()))
                    .put("reason", EnumNames.upperCase(entry.getReason()))
                    .put("caller", orNull(entry.getCaller()))
                    .put("user", orNull(entry.getUser()))
                    .put("address", orNull(entry.getAddress()))
                    .put("detail", entry.getDetail())
                    .put("crashed", entry.getCrashed());
        }
        return json;
    }

    /** Returns the output of {@code losses}, from the last page and the instances of all pages. */
    public static ObjectNode losses(ListLossesResponse last, List<LostInstance> losses) {
        ObjectNode json = WriteResultJson.empty().put("total", last.getTotal());
        ArrayNode expiries = json.putArray("mass_expiries");
        for (MassExpiry each : last.getMassExpiriesList()) {
            expiries.addObject()
                    .put("summary", each.getSummary())
                    .put("first_at", time(each.getFirstAtUnixMillis()))
                    .put("last_at", time(each.getLastAtUnixMillis()))
                    .put("leases", each.getLeases())
                    .put("services", each.getServices())
                    .put("zone", orNull(each.getZone()))
                    .put("service", orNull(each.getService()))
                    .put("host", orNull(each.getHost()));
        }
        ArrayNode list = json.putArray("instances");
        for (LostInstance loss : losses) {
            addInstance(list, loss.getKey(), loss.getZone(), loss.getEndpoint())
                    .put("at", time(loss.getLostAtUnixMillis()))
                    .put("lease_expired", loss.getLeaseExpired())
                    .put("crashed", loss.getCrashed())
                    .put("removed", loss.getRemoved())
                    .put("held", loss.getHeld());
        }
        return json;
    }

    /** Returns the output of {@code hold list}. */
    public static ObjectNode holds(List<Hold> holds) {
        ObjectNode json = WriteResultJson.empty();
        ArrayNode list = json.putArray("holds");
        for (Hold hold : holds) {
            ArrayNode zones = list.addObject()
                    .put("namespace", hold.getNamespace())
                    .put("service", hold.getService())
                    .put("remaining_millis", hold.getRemainingMillis())
                    .put("held_instances", hold.getHeldInstances())
                    .put("live_instances", hold.getLiveInstances())
                    .put("min_live_instances", hold.getMinLiveInstances())
                    .putArray("zones");
            hold.getZonesList().forEach(zones::add);
        }
        return json;
    }

    private static ObjectNode addInstance(ArrayNode list, InstanceKey key, String zone, String endpoint) {
        return list.addObject()
                .put("namespace", key.getNamespace())
                .put("service", key.getService())
                .put("instance_id", key.getInstanceId())
                .put("zone", orNull(zone))
                .put("endpoint", orNull(endpoint));
    }

    private static String time(long unixMillis) {
        return Instant.ofEpochMilli(unixMillis).toString();
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
