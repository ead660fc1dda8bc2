package io.serviceregistry.node.api.validation;

import io.serviceregistry.internal.InstanceSanitizer;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.NamespaceSelector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Validates the instance data in requests. Each method returns a valid value with defaults applied, or throws {@link FieldValidationException}
 * with the field's path in the public schema.
 */
public final class InstanceValidator {
    public static final int MAX_NAME_BYTES = 255;
    public static final int MAX_SHORT_NAME_BYTES = InstanceSanitizer.MAX_SHORT_NAME_BYTES;
    public static final int MAX_WEIGHT = ServiceWeights.MAX_WEIGHT;
    public static final long DEFAULT_TTL_MILLIS = 15_000;
    public static final long MIN_TTL_MILLIS = 1_000;
    public static final long MAX_TTL_MILLIS = 86_400_000;
    public static final long DEFAULT_REMOVE_AFTER_MILLIS = 60_000;
    static final long MAX_REMOVE_AFTER_MILLIS = 604_800_000;
    static final int MAX_ENDPOINTS = 16;
    static final int MAX_METADATA = InstanceSanitizer.MAX_METADATA;
    static final int MAX_METADATA_KEY_BYTES = InstanceSanitizer.MAX_METADATA_KEY_BYTES;
    static final int MAX_METADATA_BYTES = InstanceSanitizer.MAX_METADATA_BYTES;
    static final int MAX_TAGS = InstanceSanitizer.MAX_TAGS;
    static final int MAX_TAG_BYTES = InstanceSanitizer.MAX_TAG_BYTES;
    static final int MAX_EXCLUSIVE_TAGS = 8;
    public static final int MAX_CHECKS = 16;
    static final int MAX_OUTPUT_BYTES = 1_024;
    static final int MAX_REASON_CHARACTERS = 255;
    public static final String DEFAULT_NAMESPACE = "default";

    private InstanceValidator() {}

    public static String namespace(String field, String namespace) {
        return namespace.isEmpty() ? DEFAULT_NAMESPACE : FieldValidator.name(field, namespace, MAX_NAME_BYTES);
    }

    /** Validates a namespace and service name. {@code prefix} starts their field paths, and is empty or ends with a dot. */
    public static ServiceKey service(String prefix, ServiceKey service) {
        return new ServiceKey(
                namespace(prefix + "namespace", service.namespace()),
                FieldValidator.name(prefix + "service", service.service(), MAX_NAME_BYTES));
    }

    public static InstanceKey key(String path, InstanceKey key) {
        return new InstanceKey(
                service(path + ".", key.service()),
                FieldValidator.visible(path + ".instance_id", key.instanceId(), MAX_NAME_BYTES));
    }

    /** Validates the instance, service or zone that a status override applies to. */
    public static OverrideScope scope(OverrideScope scope) {
        return scope.map(
                key -> OverrideScope.of(key("key", key)),
                key -> OverrideScope.of(service("service.", key)),
                key -> OverrideScope.of(new ZoneKey(
                        namespace("zone.namespace", key.namespace()),
                        FieldValidator.name("zone.zone", key.zone(), MAX_SHORT_NAME_BYTES))),
                group -> group); // created only by InstanceGroupValidator
    }

    public static RequestId request(String path, RequestId request) {
        FieldValidator.visible(path + ".client_id", request.clientId(), MAX_SHORT_NAME_BYTES);
        FieldValidator.number(path + ".sequence", request.sequence(), 1, Long.MAX_VALUE);
        FieldValidator.number(path + ".lowest_unanswered", request.lowestPending(), 0, request.sequence());
        FieldValidator.number(path + ".issued_at_millis", request.issuedAtMillis(), 0, Long.MAX_VALUE);
        return request;
    }

    /** Validates a submitted instance, applies the defaults of its key and checks to the builder, and returns the spec. */
    public static InstanceSpec spec(String path, InstanceSpec.Builder submitted) {
        List<HealthCheck> checks = submitted.checks();
        InstanceSpec spec = submitted
                .key(key(path + ".key", submitted.key()))
                .tags(tags(path + ".tags", submitted.tags()))
                .checks(checks(path + ".checks", checks))
                .build();
        if (!spec.exclusive().isEmpty()) {
            exclusiveTags(path, spec);
        }
        endpoints(path + ".endpoints", spec.endpoints());
        metadata(path + ".metadata", spec.metadata());
        FieldValidator.optionalName(path + ".zone", spec.zone(), MAX_SHORT_NAME_BYTES);
        weight(path + ".weight", spec.weight());
        if (spec.ttlMillis() != InstanceSpec.NO_TTL) {
            ttlMillis(path + ".lease", spec.ttlMillis());
        }
        if (spec.removeAfterMillis() != InstanceSpec.NEVER_REMOVE) {
            removeAfterMillis(path + ".lease", spec.removeAfterMillis());
        }
        origin(path + ".origin", spec.origin());
        ProbeValidator.requireTargets(path + ".checks", checks, spec.endpoints());
        return spec;
    }

    public static UpdateInstance update(UpdateInstance update) {
        if (update.status() == null
                && update.metadata() == null
                && update.checks() == null
                && update.weight() == UpdateInstance.KEEP_WEIGHT
                && update.origin() == null) {
            throw FieldValidationException.describing(
                    "status", "absent", "at least one of status, metadata, checks and weight");
        }
        return new UpdateInstance(
                key("key", update.key()),
                leaseId("lease_id", update.leaseId()),
                FieldValidator.number("expected_revision", update.expectedRevision(), 0, Long.MAX_VALUE),
                update.status(),
                update.metadata() == null ? null : metadata("metadata.entries", update.metadata()),
                update.checks() == null ? null : checks("checks.checks", update.checks()),
                update.weight() == UpdateInstance.KEEP_WEIGHT
                        ? UpdateInstance.KEEP_WEIGHT
                        : weight("weight", update.weight()),
                update.origin() == null ? null : origin("origin", update.origin()));
    }

    public static ReportCheck report(ReportCheck report) {
        return new ReportCheck(
                key("key", report.key()),
                leaseId("lease_id", report.leaseId()),
                FieldValidator.name("name", report.name(), MAX_SHORT_NAME_BYTES),
                report.status(),
                FieldValidator.text("output", report.output(), MAX_OUTPUT_BYTES),
                report.probe() == null ? null : ProbeValidator.probe("probe", report.probe()));
    }

    /** Validates a deregistration. Shortens and cleans its reason, because a rejection would keep a dead instance registered. */
    public static DeregisterInstance deregistration(DeregisterInstance given) {
        StringBuilder reason = new StringBuilder();
        if (given.hasReason()) {
            given.reason()
                    .codePoints()
                    .limit(MAX_REASON_CHARACTERS)
                    .map(each ->
                            Character.isISOControl(each) || Character.getType(each) == Character.SURROGATE ? ' ' : each)
                    .forEach(reason::appendCodePoint);
        }
        return new DeregisterInstance(
                key("key", given.key()),
                leaseId("lease_id", given.leaseId()),
                reason.toString().strip(),
                given.crashed());
    }

    /** Validates an optional lease id, where 0 means absent. */
    public static long leaseId(String field, long leaseId) {
        return FieldValidator.number(field, leaseId, 0, Long.MAX_VALUE);
    }

    /** Validates a weight, which is unsigned in the public schema. */
    public static int weight(String field, int weight) {
        return (int) FieldValidator.number(field, Integer.toUnsignedLong(weight), 1, MAX_WEIGHT);
    }

    /** Validates the TTL of the lease at {@code path}. Rejects {@code NO_TTL}. */
    public static long ttlMillis(String path, long millis) {
        return FieldValidator.number(path + ".ttl_millis", millis, MIN_TTL_MILLIS, MAX_TTL_MILLIS);
    }

    /** Validates the removal delay of the lease or check at {@code path}. Rejects the {@code NEVER_REMOVE} of a spec. */
    public static long removeAfterMillis(String path, long millis) {
        return FieldValidator.number(path + ".remove_after_millis", millis, 0, MAX_REMOVE_AFTER_MILLIS);
    }

    private static void endpoints(String path, List<Endpoint> endpoints) {
        FieldValidator.count(path, endpoints.size(), MAX_ENDPOINTS);
        Set<String> names = new HashSet<>();
        for (int i = 0; i < endpoints.size(); i++) {
            Endpoint endpoint = endpoints.get(i);
            String field = path + '[' + i + "].name";
            FieldValidator.optionalName(field, endpoint.name(), MAX_SHORT_NAME_BYTES);
            if (!endpoint.name().isEmpty() && !names.add(endpoint.name())) {
                throw new FieldValidationException(field, endpoint.name(), "unique within the instance, unless empty");
            }
            ParsedEndpoint.check(path + '[' + i + "].uri", endpoint.uri());
        }
    }

    private static SortedMap<String, String> metadata(String path, SortedMap<String, String> metadata) {
        FieldValidator.count(path, metadata.size(), MAX_METADATA);
        long bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            FieldValidator.visible(path + ".key", entry.getKey(), MAX_METADATA_KEY_BYTES);
            String value = FieldValidator.wellFormed(path + ".value", entry.getValue());
            bytes += entry.getKey().length() + FieldValidator.bytes(value);
            if (bytes > MAX_METADATA_BYTES) {
                throw new FieldValidationException(
                        path + ".value", value, "keys and values of at most 8192 bytes in all");
            }
        }
        return metadata;
    }

    private static List<String> tags(String path, List<String> tags) {
        Set<String> distinct = new HashSet<>();
        for (int i = 0; i < tags.size(); i++) {
            distinct.add(FieldValidator.visible(path + '[' + i + ']', tags.get(i), MAX_TAG_BYTES));
        }
        FieldValidator.count(path, distinct.size(), MAX_TAGS);
        return tags;
    }

    private static void exclusiveTags(String path, InstanceSpec spec) {
        List<String> claimed = spec.exclusive().claimed();
        FieldValidator.count(path + ".exclusive_tags", claimed.size(), MAX_EXCLUSIVE_TAGS);
        claimed.forEach(tag -> FieldValidator.lowerCaseLabel(path + ".exclusive_tags", tag));
        spec.exclusive().withheld().forEach(tag -> FieldValidator.visible(path + ".withheld_tags", tag, MAX_TAG_BYTES));
        FieldValidator.count(path + ".tags", spec.requestedTags().size(), MAX_TAGS);
    }

    private static List<HealthCheck> checks(String path, List<HealthCheck> checks) {
        if (checks.isEmpty()) {
            return List.of();
        }
        FieldValidator.count(path, checks.size(), MAX_CHECKS);
        List<HealthCheck> valid = new ArrayList<>(checks.size());
        Set<String> names = new HashSet<>();
        for (int i = 0; i < checks.size(); i++) {
            HealthCheck check = checks.get(i);
            String field = path + '[' + i + ']';
            FieldValidator.name(field + ".name", check.name(), MAX_SHORT_NAME_BYTES);
            if (!names.add(check.name())) {
                throw new FieldValidationException(field + ".name", check.name(), "unique within the instance");
            }
            valid.add(new HealthCheck(
                    check.name(),
                    check.status(),
                    FieldValidator.text(field + ".output", check.output(), MAX_OUTPUT_BYTES),
                    check.probe() == null ? null : ProbeValidator.probe(field + ".probe", check.probe()),
                    removeAfterMillis(field, check.removeAfterMillis()),
                    HealthCheck.NO_TIMESTAMP));
        }
        ProbeValidator.checkTotalSize(
                path,
                valid.stream()
                        .flatMap(check -> Stream.ofNullable(check.probe()))
                        .toList());
        return valid;
    }

    private static ProtocolSpecificData origin(String path, ProtocolSpecificData origin) {
        if (!origin.equals(ProtocolSpecificData.NONE)) {
            FieldValidator.name(path + ".door", origin.protocol(), MAX_SHORT_NAME_BYTES);
            FieldValidator.text(path + ".document", origin.document(), ProtocolSpecificData.MAX_DOCUMENT_BYTES);
        }
        return origin;
    }

    /** Like {@link #namespace}, but also accepts {@link NamespaceSelector#ALL}. */
    public static String namespaceSelector(String field, String selector) {
        return NamespaceSelector.isAll(selector) ? selector : namespace(field, selector);
    }
}
