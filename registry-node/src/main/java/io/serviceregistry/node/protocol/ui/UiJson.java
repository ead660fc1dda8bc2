package io.serviceregistry.node.protocol.ui;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.serviceregistry.node.api.incident.ClockMark;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.search.CallGraph;
import io.serviceregistry.node.api.search.CatalogSearchScan.AppliedOverride;
import io.serviceregistry.node.api.search.CatalogSearchScan.Host;
import io.serviceregistry.node.api.search.CatalogSearchScan.Match;
import io.serviceregistry.node.api.search.CatalogSearchScan.Result;
import io.serviceregistry.node.api.search.HealthCounts;
import io.serviceregistry.node.api.search.LossCounts;
import io.serviceregistry.node.api.search.LossList;
import io.serviceregistry.node.api.search.ServiceHealth;
import io.serviceregistry.node.api.search.ServiceHealthScan.Minute;
import io.serviceregistry.node.api.search.ServiceHealthScan.Overview;
import io.serviceregistry.node.api.search.ServiceHealthScan.ShareAlert;
import io.serviceregistry.node.api.search.ServiceHealthScan.ZoneHealth;
import io.serviceregistry.node.api.search.ServiceList;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.traffic.ExceededShare;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Writes the JSON responses of {@link UiDataRoutes}. Enum values are spelled as in the REST API. */
final class UiJson {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String STATUS_PREFIX = "EFFECTIVE_STATUS_";
    private static final String REASON_PREFIX = "CHANGE_REASON_";

    /** Maximum number of tags per search result. More do not fit into a table row. */
    private static final int MAX_TAGS = 6;

    /** Maximum number of zones in a table row. */
    private static final int MAX_ZONES = 3;

    /** A response, with the number of rows by which its size is estimated. */
    record Body(int rows, ResponseBody.Writer writer) {}

    /** Writes the fields of one JSON object. */
    private interface Fields<T> {
        void write(JsonGenerator json, T value) throws IOException;
    }

    private UiJson() {}

    static Body instances(Result<Match> found, Result<ServiceHealth> removed, LossList lost, Permissions permissions) {
        return body(
                found.rows().size() + removed.rows().size() + lost.instances().size(), found, (json, result) -> {
                    json.writeNumberField("total", result.total());
                    json.writeBooleanField("timed_out", result.timedOut());
                    objects(json, "instances", result.rows(), UiJson::instance);
                    object(json, "removed", removed, UiJson::serviceList);
                    object(json, "lost", lost, (inner, list) -> lostInstances(inner, list, permissions));
                });
    }

    private static void instance(JsonGenerator json, Match match) throws IOException {
        InstanceSpec spec = match.instance().instance().spec();
        serviceKey(json, spec.key().service());
        json.writeStringField("instance_id", spec.key().instanceId());
        json.writeStringField("status", STATUS_PREFIX + match.instance().status());
        json.writeStringField(
                "address",
                spec.endpoints().isEmpty() ? "" : spec.endpoints().get(0).uri());
        json.writeStringField("zone", spec.zone());
        json.writeBooleanField("held", match.counts().held() > 0);
        checks(json, match.counts());
        List<String> claimed = spec.exclusive().claimed();
        strings(json, "exclusive_tags", claimed);
        strings(
                json,
                "tags",
                spec.tags().stream()
                        .sorted(Comparator.comparing(tag -> !claimed.contains(tag)))
                        .limit(MAX_TAGS + claimed.size())
                        .toList());
        strings(json, "matches", match.values());
    }

    static Body hosts(Result<Host> found) {
        return body(found.rows().size(), found, (json, result) -> {
            json.writeBooleanField("more", result.total() > result.rows().size());
            json.writeBooleanField("timed_out", result.timedOut());
            objects(json, "hosts", result.rows(), UiJson::host);
        });
    }

    private static void host(JsonGenerator json, Host host) throws IOException {
        json.writeStringField("host", host.name());
        health(json, host.counts());
        json.writeNumberField("service_count", host.serviceCount());
        objects(json, "services", host.services(), UiJson::serviceKey);
    }

    static Body overview(Overview found, long nowWallMillis) {
        int rows = found.unavailable().rows().size()
                + found.withLosses().rows().size()
                + found.exceededShares().rows().size()
                + found.zones().rows().size()
                + found.minutes().size();
        return body(rows, found, (json, overview) -> {
            json.writeNumberField("now_unix_millis", nowWallMillis);
            json.writeNumberField("history_starts_at_unix_millis", overview.completeSinceWallMillis());
            json.writeNumberField("examined", overview.unavailable().examined());
            json.writeBooleanField("timed_out", overview.unavailable().timedOut());
            health(json, overview.counts());
            losses(json, overview.losses());
            object(json, "unavailable", overview.unavailable(), UiJson::serviceList);
            object(json, "with_losses", overview.withLosses(), UiJson::serviceList);
            object(json, "exceeded_shares", overview.exceededShares(), UiJson::shareAlertList);
            object(json, "zones", overview.zones(), UiJson::zoneList);
            objects(json, "mass_expiries", overview.massExpiries(), UiJson::massExpiry);
            objects(json, "minutes", overview.minutes(), UiJson::minute);
        });
    }

    private static void shareAlertList(JsonGenerator json, Result<ShareAlert> result) throws IOException {
        json.writeNumberField("total", result.total());
        objects(json, "services", result.rows(), UiJson::shareAlert);
    }

    private static void shareAlert(JsonGenerator json, ShareAlert alert) throws IOException {
        serviceKey(json, alert.service());
        objects(json, "groups", alert.shares(), UiJson::exceededShare);
    }

    private static void exceededShare(JsonGenerator json, ExceededShare share) throws IOException {
        json.writeStringField("instance_id", share.scope().instanceId());
        json.writeStringField("selector", share.scope().selector());
        json.writeNumberField("percent", share.percent());
        json.writeNumberField("target_percent", share.targetPercent());
    }

    private static void zoneList(JsonGenerator json, Result<ZoneHealth> result) throws IOException {
        json.writeNumberField("total", result.total());
        objects(json, "zones", result.rows(), UiJson::zone);
    }

    private static void zone(JsonGenerator json, ZoneHealth zone) throws IOException {
        json.writeStringField("zone", zone.zone());
        health(json, zone.counts());
        losses(json, zone.losses());
    }

    private static void massExpiry(JsonGenerator json, LossList.Expiry found) throws IOException {
        MassExpiry expiry = found.expiry();
        json.writeStringField("summary", expiry.summary());
        json.writeNumberField("first_at_unix_millis", expiry.firstMillis());
        json.writeNumberField("last_at_unix_millis", expiry.lastMillis());
        json.writeNumberField("services", expiry.services());
        json.writeNumberField("still_lost", found.stillLost());
    }

    static Body lossList(LossList found, Permissions permissions, long nowWallMillis) {
        return body(found.instances().size() + found.massExpiries().size(), found, (json, list) -> {
            json.writeNumberField("now_unix_millis", nowWallMillis);
            lostInstances(json, list, permissions);
            objects(json, "mass_expiries", list.massExpiries(), UiJson::massExpiry);
        });
    }

    private static void lostInstances(JsonGenerator json, LossList list, Permissions permissions) throws IOException {
        json.writeNumberField("total", list.total());
        objects(json, "instances", list.instances(), (row, lost) -> {
            failure(row, lost.change(), permissions);
            row.writeBooleanField("lease_expired", lost.leaseExpired());
            row.writeBooleanField("removed", lost.removed());
            row.writeBooleanField("held", lost.held());
        });
    }

    static Body crashes(List<ChangeHistoryRecord> found, Permissions permissions) {
        return body(
                found.size(),
                found,
                (json, all) -> objects(json, "crashes", all, (row, change) -> failure(row, change, permissions)));
    }

    /** Writes a change that records a loss or a crash. The details need the permission to read the history. */
    private static void failure(JsonGenerator json, ChangeHistoryRecord change, Permissions permissions)
            throws IOException {
        ServiceKey service = change.key().service();
        serviceKey(json, service);
        json.writeStringField("instance_id", change.key().instanceId());
        change(json, change);
        json.writeStringField(
                "detail", permissions.allows(RequiredPermission.toReadHistory(service)) ? change.detail() : "");
    }

    static Body clockMarks(List<ClockMark> found, long nowWallMillis) {
        return body(found.size(), found, (json, marks) -> {
            json.writeNumberField("now_unix_millis", nowWallMillis);
            objects(json, "marks", marks, (row, mark) -> {
                row.writeNumberField("at_millis", mark.registryMillis());
                row.writeNumberField("at_unix_millis", mark.wallMillis());
            });
        });
    }

    static Body namespaceNames(List<String> found) {
        return body(found.size(), found, (json, names) -> {
            json.writeFieldName("namespaces");
            json.writeArray(names.toArray(String[]::new), 0, names.size());
        });
    }

    private static void minute(JsonGenerator json, Minute minute) throws IOException {
        json.writeNumberField("at_unix_millis", minute.startWallMillis());
        json.writeNumberField("lost", minute.lost());
        json.writeNumberField("resolved", minute.resolved());
    }

    static Body services(Result<ServiceHealth> found, long nowWallMillis) {
        return body(found.rows().size(), found, (json, result) -> {
            json.writeNumberField("now_unix_millis", nowWallMillis);
            json.writeNumberField("examined", result.examined());
            json.writeBooleanField("timed_out", result.timedOut());
            serviceList(json, result);
        });
    }

    static Body namespace(ServiceList found, long nowWallMillis) {
        return body(found.matching().rows().size(), found, (json, list) -> {
            json.writeNumberField("now_unix_millis", nowWallMillis);
            json.writeBooleanField("timed_out", list.matching().timedOut());
            json.writeNumberField("service_count", list.services());
            json.writeNumberField("matching", list.matching().total());
            health(json, list.counts());
            losses(json, list.losses());
            objects(json, "services", list.matching().rows(), UiJson::serviceRow);
        });
    }

    static Body overrides(Result<AppliedOverride> found, Permissions permissions) {
        return body(found.rows().size(), found, (json, result) -> {
            json.writeBooleanField("more", result.total() > result.rows().size());
            json.writeBooleanField("timed_out", result.timedOut());
            objects(json, "overrides", result.rows(), (row, applied) -> override(row, applied, permissions));
        });
    }

    /** Omits the exceptions that name a service that the caller may not discover. */
    private static void override(JsonGenerator json, AppliedOverride applied, Permissions permissions)
            throws IOException {
        StatusOverride override = applied.override();
        OverrideScope scope = override.scope();
        json.writeNumberField("instances", applied.instances());
        object(json, scope.isWide() ? "group" : "instance", scope, UiJson::scope);
        json.writeStringField("status", STATUS_PREFIX + override.status().effective());
        json.writeStringField("reason", override.reason());
        json.writeStringField("owner", override.owner());
        json.writeStringField("set_by", override.setBy());
        json.writeStringField("expires_at_millis", Long.toString(override.expiresAtMillis()));
        objects(
                json,
                "except_services",
                override.exceptions().stream().filter(permissions::canDiscover).toList(),
                UiJson::serviceKey);
    }

    private static void scope(JsonGenerator json, OverrideScope scope) throws IOException {
        json.writeStringField("namespace", scope.namespace());
        json.writeStringField(
                "service", scope.findService().map(ServiceKey::service).orElse(""));
        json.writeStringField(
                "instance_id", scope.map(InstanceKey::instanceId, service -> "", zone -> "", group -> ""));
        json.writeStringField("zone", scope.map(instance -> "", service -> "", ZoneKey::zone, InstanceGroup::zone));
        json.writeStringField("host", scope.findHost().orElse(""));
        json.writeStringField(
                "selector",
                scope.map(
                        instance -> "",
                        service -> "",
                        zone -> "",
                        group -> group.selector().text()));
    }

    static Body calls(CallGraph found) {
        int rows = found.callers().size()
                + found.addresses().size()
                + found.callees().size();
        return body(rows, found, (json, graph) -> {
            objects(json, "callers", graph.callers(), UiJson::neighbor);
            strings(json, "addresses", graph.addresses());
            objects(json, "callees", graph.callees(), UiJson::neighbor);
            strings(json, "whole_namespaces", graph.wholeNamespaces());
            strings(json, "incomplete_nodes", graph.incompleteNodes());
            objects(json, "restarted_nodes", List.copyOf(graph.restartedNodes().entrySet()), (row, node) -> {
                row.writeStringField("node_id", node.getKey());
                row.writeNumberField("recorded_millis", node.getValue());
            });
            json.writeBooleanField("truncated", graph.truncated());
        });
    }

    private static void neighbor(JsonGenerator json, CallGraph.Neighbor neighbor) throws IOException {
        serviceKey(json, neighbor.key());
        json.writeStringField("cluster", neighbor.cluster());
        json.writeStringField("guess", neighbor.guess().name());
        json.writeNumberField("lost", neighbor.lost());
        json.writeBooleanField("unregistered", neighbor.unregistered());
        if (neighbor.counts() != null) {
            object(json, "counts", neighbor.counts(), UiJson::health);
        }
    }

    private static void serviceRow(JsonGenerator json, ServiceList.Row row) throws IOException {
        service(json, row.health());
        json.writeNumberField("overridden", row.health().counts().overridden());
        strings(json, "tags", row.tags());
    }

    private static void serviceList(JsonGenerator json, Result<ServiceHealth> result) throws IOException {
        json.writeNumberField("total", result.total());
        objects(json, "services", result.rows(), UiJson::service);
    }

    private static void service(JsonGenerator json, ServiceHealth service) throws IOException {
        serviceKey(json, service.key());
        health(json, service.counts());
        losses(json, service.losses());
        json.writeBooleanField("held", service.counts().held() > 0);
        json.writeStringField("cause", Objects.toString(service.cause(), ""));
        if (service.lastChanged() != null) {
            json.writeNumberField("modified_at_millis", service.lastChanged().modifiedAtMillis());
            json.writeNumberField("modified_at_unix_millis", service.lastChangedWallMillis());
            json.writeStringField(
                    "reason", REASON_PREFIX + service.lastChanged().reason());
        }
        if (service.lastRemoval() != null) {
            object(json, "removal", service.lastRemoval(), UiJson::change);
        }
    }

    /** Omits the caller and the details, which need the permission to read the history. */
    private static void change(JsonGenerator json, ChangeHistoryRecord change) throws IOException {
        json.writeStringField("reason", REASON_PREFIX + change.reason());
        json.writeNumberField("revision", change.revision());
        json.writeNumberField("at_unix_millis", change.wallMillis());
        json.writeStringField("zone", change.trace().zone());
        json.writeStringField("endpoint", change.trace().endpoint());
        json.writeBooleanField("crashed", change.trace().crashed());
    }

    private static void losses(JsonGenerator json, LossCounts losses) throws IOException {
        json.writeNumberField("lost", losses.lost());
        json.writeNumberField("removed", losses.removed());
        json.writeNumberField("lost_at_unix_millis", losses.lastWallMillis());
        json.writeNumberField("lost_zone_count", losses.zones().size());
        strings(json, "lost_zones", losses.zones().stream().limit(MAX_ZONES).toList());
    }

    private static void serviceKey(JsonGenerator json, ServiceKey key) throws IOException {
        json.writeStringField("namespace", key.namespace());
        json.writeStringField("service", key.service());
    }

    private static void health(JsonGenerator json, HealthCounts counts) throws IOException {
        json.writeNumberField("total", counts.total());
        json.writeNumberField("healthy", counts.healthy());
        json.writeNumberField("held_instances", counts.held());
        json.writeObjectFieldStart("statuses");
        for (EffectiveStatus status : EffectiveStatus.values()) {
            if (counts.inStatus(status) > 0) {
                json.writeNumberField(STATUS_PREFIX + status, counts.inStatus(status));
            }
        }
        json.writeEndObject();
        checks(json, counts);
    }

    private static void checks(JsonGenerator json, HealthCounts counts) throws IOException {
        json.writeNumberField("warning_checks", counts.warningChecks());
        json.writeNumberField("critical_checks", counts.criticalChecks());
    }

    private static <T> Body body(int rows, T value, Fields<T> fields) {
        return new Body(rows, out -> {
            try (JsonGenerator json = JSON.createGenerator(out)) {
                json.writeStartObject();
                fields.write(json, value);
                json.writeEndObject();
            }
        });
    }

    private static <T> void object(JsonGenerator json, String name, T value, Fields<T> fields) throws IOException {
        json.writeObjectFieldStart(name);
        fields.write(json, value);
        json.writeEndObject();
    }

    private static <T> void objects(JsonGenerator json, String name, List<T> values, Fields<T> fields)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (T value : values) {
            json.writeStartObject();
            fields.write(json, value);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void strings(JsonGenerator json, String name, List<String> values) throws IOException {
        json.writeFieldName(name);
        json.writeArray(values.toArray(String[]::new), 0, values.size());
    }
}
