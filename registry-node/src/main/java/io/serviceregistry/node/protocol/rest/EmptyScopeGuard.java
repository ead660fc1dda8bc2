package io.serviceregistry.node.protocol.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.MessageOrBuilder;
import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.proto.v1.DeleteKeyRequestOrBuilder;
import io.serviceregistry.proto.v1.InstanceGroup;
import io.serviceregistry.proto.v1.ResumeLocksRequestOrBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Rejects a write in which an empty value, as from an unset variable, would select everything. Protobuf cannot tell an empty field from an
 * absent one, so this check needs the JSON or the query.
 *
 * <p>Generated clients send a default for every field that the program did not set. A scope is therefore accepted if it has all of its
 * fields, and the unused ones are either all empty or all null. No scope can use all fields, so such a sender must mean "not set".
 */
final class EmptyScopeGuard {
    private static final String INSTANCE_ID = "instance_id";
    private static final String SERVICE = "service";
    private static final List<String> GROUP_FIELDS = List.of(SERVICE, INSTANCE_ID, "zone", "host", "selector");
    private static final List<String> WEIGHT_FIELDS = List.of(INSTANCE_ID, "selector");

    private EmptyScopeGuard() {}

    /** Checks the query and the body from which the request was read. */
    static void check(MessageOrBuilder request, QueryParams query, JsonNode body) {
        Descriptor type = request.getDescriptorForType();
        switch (type.getName()) {
            case "DrainRequest", "UndrainRequest" -> checkGroup(body.path("group"));
            case "ShiftTrafficRequest", "SetWeightOverrideRequest" -> checkScope("", type, WEIGHT_FIELDS, body);
            case "ClearWeightOverrideRequest" -> checkScope("", type, WEIGHT_FIELDS, toJson(query));
            case "DeleteKeyRequest" -> checkPrefix((DeleteKeyRequestOrBuilder) request, query);
            case "ResumeLocksRequest" -> checkReclaim((ResumeLocksRequestOrBuilder) request, body);
            default -> {}
        }
    }

    private static void checkGroup(JsonNode group) {
        checkScope("group.", InstanceGroup.getDescriptor(), GROUP_FIELDS, group);
        boolean generated = group.size() > GROUP_FIELDS.size();
        boolean all = group.path("all_namespaces").asBoolean()
                || group.path("allNamespaces").asBoolean();
        if ("".equals(group.path("namespace").textValue()) && !generated && !all) {
            throw FieldValidationException.describing("group.namespace", "empty", "a namespace, or no such field");
        }
    }

    private static void checkScope(String prefix, Descriptor type, List<String> fields, JsonNode scope) {
        Map<String, JsonNode> unused = new LinkedHashMap<>();
        for (String name : fields) {
            JsonNode value = scope.path(
                    scope.has(name) ? name : type.findFieldByName(name).getJsonName());
            if (!value.isTextual() || value.textValue().isEmpty()) {
                unused.put(name, value);
            }
        }
        boolean namesInstance = !unused.containsKey(INSTANCE_ID);
        if (namesInstance || unused.values().stream().distinct().count() == 1) {
            return;
        }
        if (fields.stream().anyMatch(name -> !name.equals(SERVICE) && !unused.containsKey(name))) {
            unused.remove(INSTANCE_ID); // an id is not allowed beside a zone, host or selector, so none was meant
        }
        boolean hasEmptyText = unused.values().stream().anyMatch(JsonNode::isTextual);
        unused.forEach((name, value) -> {
            if (hasEmptyText ? value.isTextual() : value.isNull()) {
                throw FieldValidationException.describing(
                        prefix + name, hasEmptyText ? "empty" : "null", "a value; to select all, omit the field");
            }
        });
    }

    private static void checkPrefix(DeleteKeyRequestOrBuilder request, QueryParams query) {
        if (request.getPrefix() && request.getKey().isEmpty() && query.contains("key")) {
            throw FieldValidationException.describing(
                    "key", "empty", "a prefix; to delete every key of the namespace, omit the parameter");
        }
    }

    private static void checkReclaim(ResumeLocksRequestOrBuilder request, JsonNode body) {
        boolean given = body.has("reclaim_namespace") || body.has("reclaimNamespace");
        if (given && request.getReclaimNamespace().isEmpty() && !request.getSkipWait() && !request.getSkipRemotes()) {
            throw FieldValidationException.describing("reclaim_namespace", "empty", "a namespace that is suspended");
        }
    }

    private static JsonNode toJson(QueryParams query) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        query.forEach((name, value) -> json.put(name, value));
        return json;
    }
}
