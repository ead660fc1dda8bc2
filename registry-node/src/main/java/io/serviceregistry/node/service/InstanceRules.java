package io.serviceregistry.node.service;

import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Origin;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.core.model.ZoneKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Validates the instance data in requests. Each method returns a valid value with defaults applied, or throws {@link InvalidFieldException}
 * with the field's path in the public schema.
 */
final class InstanceRules {
    static final int MAX_NAME_BYTES = 255;
    static final int MAX_SHORT_NAME_BYTES = 64;
    static final int MAX_ENDPOINTS = 16;
    static final int MAX_METADATA = 64;
    static final int MAX_METADATA_KEY_BYTES = 128;
    static final int MAX_METADATA_BYTES = 8_192;
    static final int MAX_TAGS = 64;
    static final int MAX_TAG_BYTES = 128;
    static final int MAX_CHECKS = 16;
    static final int MAX_OUTPUT_BYTES = 1_024;
    static final int MAX_WEIGHT = 1_000_000;
    static final String DEFAULT_NAMESPACE = "default";

    private InstanceRules() {}

    static String namespace(String field, String namespace) {
        return namespace.isEmpty() ? DEFAULT_NAMESPACE : FieldRules.name(field, namespace, MAX_NAME_BYTES);
    }

    /** Validates a namespace and service name. {@code prefix} starts their field paths, and is empty or ends with a dot. */
    static ServiceKey service(String prefix, ServiceKey service) {
        return new ServiceKey(
                namespace(prefix + "namespace", service.namespace()),
                FieldRules.name(prefix + "service", service.service(), MAX_NAME_BYTES));
    }

    static InstanceKey key(String path, InstanceKey key) {
        return new InstanceKey(
                service(path + ".", key.service()),
                FieldRules.visible(path + ".instance_id", key.instanceId(), MAX_NAME_BYTES));
    }

    /** Validates the instance, service or zone that a status override applies to. */
    static OverrideScope scope(OverrideScope scope) {
        return scope.map(
                key -> OverrideScope.of(key("key", key)),
                key -> OverrideScope.of(service("service.", key)),
                key -> OverrideScope.of(new ZoneKey(
                        namespace("zone.namespace", key.namespace()),
                        FieldRules.name("zone.zone", key.zone(), MAX_SHORT_NAME_BYTES))));
    }

    static RequestId request(String path, RequestId request) {
        FieldRules.visible(path + ".client_id", request.clientId(), MAX_SHORT_NAME_BYTES);
        FieldRules.number(path + ".sequence", request.sequence(), 1, Long.MAX_VALUE);
        FieldRules.number(path + ".lowest_unanswered", request.lowestUnanswered(), 0, request.sequence());
        FieldRules.number(path + ".issued_at_millis", request.issuedAtMillis(), 0, Long.MAX_VALUE);
        return request;
    }

    static InstanceSpec spec(String path, InstanceDraft draft) {
        InstanceSpec spec = new InstanceSpec(
                key(path + ".key", draft.key()),
                endpoints(path + ".endpoints", draft.endpoints()),
                metadata(path + ".metadata", draft.metadata()),
                tags(path + ".tags", draft.tags()),
                FieldRules.optionalName(path + ".zone", draft.zone(), MAX_SHORT_NAME_BYTES),
                draft.weight() == 0 ? InstanceSpec.DEFAULT_WEIGHT : weight(path + ".weight", draft.weight()),
                draft.status() == null ? Status.UP : draft.status(),
                checks(path + ".checks", draft.checks()),
                draft.lease().checkedTtlMillis(path + ".lease"),
                draft.lease().checkedRemoveAfterMillis(path + ".lease"),
                origin(path + ".origin", draft.origin()));
        ProbeRules.requireTargets(path + ".checks", draft.checks(), spec.endpoints());
        return spec;
    }

    static UpdateInstance update(InstanceUpdate update) {
        if (update.status() == null
                && update.metadata() == null
                && update.checks() == null
                && update.weight() == null
                && update.origin() == null) {
            throw InvalidFieldException.noting(
                    "status", "absent", "at least one of status, metadata, checks and weight");
        }
        return new UpdateInstance(
                key("key", update.key()),
                leaseId("lease_id", update.leaseId()),
                FieldRules.number("expected_revision", update.expectedRevision(), 0, Long.MAX_VALUE),
                update.status(),
                update.metadata() == null ? null : metadata("metadata.entries", update.metadata()),
                update.checks() == null ? null : checks("checks.checks", update.checks()),
                update.weight() == null ? UpdateInstance.KEEP_WEIGHT : weight("weight", update.weight()),
                update.origin() == null ? null : origin("origin", update.origin()));
    }

    static ReportCheck report(ReportCheck report) {
        return new ReportCheck(
                key("key", report.key()),
                leaseId("lease_id", report.leaseId()),
                FieldRules.name("name", report.name(), MAX_SHORT_NAME_BYTES),
                report.status(),
                FieldRules.text("output", report.output(), MAX_OUTPUT_BYTES),
                report.probe() == null ? null : ProbeRules.probe("probe", report.probe()));
    }

    /** Validates an optional lease id, where 0 means absent. */
    static long leaseId(String field, long leaseId) {
        return FieldRules.number(field, leaseId, 0, Long.MAX_VALUE);
    }

    private static int weight(String field, long weight) {
        return (int) FieldRules.number(field, weight, 1, MAX_WEIGHT);
    }

    private static List<Endpoint> endpoints(String path, List<Endpoint> endpoints) {
        FieldRules.count(path, endpoints.size(), MAX_ENDPOINTS);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < endpoints.size(); i++) {
            Endpoint endpoint = endpoints.get(i);
            String field = path + '[' + i + "].name";
            FieldRules.optionalName(field, endpoint.name(), MAX_SHORT_NAME_BYTES);
            if (!endpoint.name().isEmpty() && !names.add(endpoint.name())) {
                throw new InvalidFieldException(field, endpoint.name(), "unique within the instance, unless empty");
            }
            EndpointUri.check(path + '[' + i + "].uri", endpoint.uri());
        }
        return endpoints;
    }

    private static SortedMap<String, String> metadata(String path, Map<String, String> metadata) {
        FieldRules.count(path, metadata.size(), MAX_METADATA);
        long bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            FieldRules.visible(path + ".key", entry.getKey(), MAX_METADATA_KEY_BYTES);
            String value = FieldRules.wellFormed(path + ".value", entry.getValue());
            bytes += entry.getKey().length() + FieldRules.bytes(value);
            if (bytes > MAX_METADATA_BYTES) {
                throw new InvalidFieldException(path + ".value", value, "keys and values of at most 8192 bytes in all");
            }
        }
        return new TreeMap<>(metadata);
    }

    private static List<String> tags(String path, List<String> tags) {
        Set<String> different = new HashSet<>();
        for (int i = 0; i < tags.size(); i++) {
            different.add(FieldRules.visible(path + '[' + i + ']', tags.get(i), MAX_TAG_BYTES));
        }
        FieldRules.count(path, different.size(), MAX_TAGS);
        return tags;
    }

    private static List<Check> checks(String path, List<Check> checks) {
        if (checks.isEmpty()) {
            return List.of();
        }
        FieldRules.count(path, checks.size(), MAX_CHECKS);
        List<Check> valid = new ArrayList<>(checks.size());
        Set<String> names = new HashSet<>();
        for (int i = 0; i < checks.size(); i++) {
            Check check = checks.get(i);
            String field = path + '[' + i + ']';
            FieldRules.name(field + ".name", check.name(), MAX_SHORT_NAME_BYTES);
            if (!names.add(check.name())) {
                throw new InvalidFieldException(field + ".name", check.name(), "unique within the instance");
            }
            valid.add(new Check(
                    check.name(),
                    check.status(),
                    FieldRules.text(field + ".output", check.output(), MAX_OUTPUT_BYTES),
                    check.probe() == null ? null : ProbeRules.probe(field + ".probe", check.probe()),
                    FieldRules.number(
                            field + ".remove_after_millis",
                            check.removeAfterMillis(),
                            0,
                            LeaseTerms.MAX_REMOVE_AFTER_MILLIS),
                    Check.UNDATED));
        }
        ProbeRules.requireRoom(
                path,
                valid.stream()
                        .flatMap(check -> Stream.ofNullable(check.probe()))
                        .toList());
        return valid;
    }

    private static Origin origin(String path, Origin origin) {
        if (!origin.equals(Origin.NONE)) {
            FieldRules.name(path + ".door", origin.door(), MAX_SHORT_NAME_BYTES);
            FieldRules.text(path + ".document", origin.document(), Origin.MAX_DOCUMENT_BYTES);
        }
        return origin;
    }
}
