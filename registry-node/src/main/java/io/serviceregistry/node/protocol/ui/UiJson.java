package io.serviceregistry.node.protocol.ui;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.serviceregistry.node.api.search.CatalogSearchScan.Host;
import io.serviceregistry.node.api.search.CatalogSearchScan.Match;
import io.serviceregistry.node.api.search.CatalogSearchScan.Result;
import io.serviceregistry.node.api.search.CatalogSearchScan.UnhealthyService;
import io.serviceregistry.node.api.search.HealthCounts;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.http.ResponseBody;
import java.io.IOException;
import java.util.List;

/** Writes the JSON responses of {@link UiDataRoutes}. Enum values are spelled as in the REST API. */
final class UiJson {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String STATUS_PREFIX = "EFFECTIVE_STATUS_";

    /** Maximum number of tags per search result. More do not fit into a table row. */
    private static final int MAX_TAGS = 6;

    /** Writes the fields of one JSON object. */
    private interface Fields<T> {
        void write(JsonGenerator json, T value) throws IOException;
    }

    private UiJson() {}

    static ResponseBody.Writer instances(Result<Match> found) {
        return object(found, (json, result) -> {
            json.writeNumberField("total", result.total());
            json.writeBooleanField("timed_out", result.timedOut());
            objects(json, "instances", result.rows(), UiJson::instance);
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
        checks(json, match.counts());
        strings(json, "tags", spec.tags().stream().limit(MAX_TAGS).toList());
        strings(json, "matches", match.values());
    }

    static ResponseBody.Writer hosts(Result<Host> found) {
        return object(found, (json, result) -> {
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

    static ResponseBody.Writer services(Result<UnhealthyService> found) {
        return object(found, (json, result) -> {
            json.writeNumberField("total", result.total());
            json.writeNumberField("examined", result.examined());
            json.writeBooleanField("timed_out", result.timedOut());
            objects(json, "services", result.rows(), UiJson::service);
        });
    }

    private static void service(JsonGenerator json, UnhealthyService service) throws IOException {
        serviceKey(json, service.key());
        health(json, service.counts());
        json.writeBooleanField("held", service.preserved());
        json.writeNumberField("modified_at_millis", service.lastChanged().modifiedAtMillis());
        json.writeStringField("reason", "CHANGE_REASON_" + service.lastChanged().reason());
    }

    private static void serviceKey(JsonGenerator json, ServiceKey key) throws IOException {
        json.writeStringField("namespace", key.namespace());
        json.writeStringField("service", key.service());
    }

    private static void health(JsonGenerator json, HealthCounts counts) throws IOException {
        json.writeNumberField("total", counts.total());
        json.writeNumberField("healthy", counts.healthy());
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

    private static <T> ResponseBody.Writer object(T value, Fields<T> fields) {
        return out -> {
            try (JsonGenerator json = JSON.createGenerator(out)) {
                json.writeStartObject();
                fields.write(json, value);
                json.writeEndObject();
            }
        };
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
