package io.serviceregistry.cli.apply;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An instance of the Consul or Eureka API or a Consul node from a backup, or the stored instance that it would replace. The document is a
 * storage format of the node, whose field names never change.
 *
 * @param spec the fields that all protocols share
 * @param protocol such as {@code consul} or {@code eureka}; empty for the registry's own API
 * @param document the protocol's data as a backup stores it
 * @param leaseId the lease of the stored instance, or 0 if there is none
 */
public record ProtocolInstanceResource(InstanceSpec spec, String protocol, String document, long leaseId)
        implements ManagedResource {

    private static final String NODE_NAMESPACE_PREFIX = "_consul.";
    private static final String NODE_SERVICE = "_nodes";

    /** The check through which the health of a Consul node applies to its services. The cluster maintains it. */
    private static final String NODE_CHECK = "consul-node";

    /** The fields of a document that are state, such as a status or a timestamp, and so are not compared. */
    private static final Pattern STATE = Pattern.compile(
            "consul (node synced|checks \\d+ (beats|added)|maintenance)|eureka (status|overriddenStatus|(leaseInfo )?\\w+Timestamp)");

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the instance without the data of its protocol. */
    InstanceResource common() {
        return new InstanceResource(spec, leaseId);
    }

    @Override
    public ResourceId id() {
        return common().id();
    }

    @Override
    public Map<String, Object> fields() {
        Map<String, Object> fields = new HashMap<>(common().fields());
        fields.remove("check " + NODE_CHECK);
        Optional.ofNullable(spec.lease().ttl()).ifPresent(ttl -> fields.put("ttl", HumanDuration.formatExactly(ttl)));
        addFields(protocol, parsedDocument(), fields);
        if (isConsulNode()) {
            // A node is stored as a placeholder service.
            fields.keySet().removeIf(name -> name.matches("endpoints|weight|consul service .*"));
        }
        return fields;
    }

    @Override
    public Rule requiredPermissions() {
        return Rules.of(
                Set.of(Verb.VERB_DISCOVER, Verb.VERB_REGISTER),
                id().namespace().substring(isConsulNode() ? NODE_NAMESPACE_PREFIX.length() : 0),
                "*");
    }

    @Override
    public boolean isOwned() {
        return common().isOwned();
    }

    @Override
    public String ownerMark() {
        return common().ownerMark();
    }

    @Override
    public Optional<String> findExclusion() {
        return switch (protocol) {
            case "" -> common().findExclusion();
            case "consul" ->
                parsedDocument().path("copied").asBoolean()
                        ? Optional.of("the Consul bridge manages it")
                        : Optional.empty();
            case "eureka" -> Optional.empty();
            case "eureka-peer" -> Optional.of("a Eureka server replicates it");
            default -> Optional.of("its protocol needs a newer registryctl");
        };
    }

    @Override
    public boolean hasSecrets() {
        return !isConsulNode() && common().hasSecrets();
    }

    public boolean hasTtl() {
        return spec.lease().ttl() != null;
    }

    public boolean isConsulNode() {
        InstanceKey key = spec.key();
        return key.namespace().startsWith(NODE_NAMESPACE_PREFIX)
                && key.service().equals(NODE_SERVICE);
    }

    /** Returns the id under which the node of a Consul service is stored, if it is stored at all. */
    public Optional<ResourceId> findConsulNode() {
        InstanceKey key = spec.key();
        return protocol.equals("consul") && !isConsulNode()
                ? Optional.of(new ResourceId(
                        ResourceKind.INSTANCE,
                        NODE_NAMESPACE_PREFIX + key.namespace(),
                        NODE_SERVICE + '/' + key.instanceId().split("/", 2)[0] + "/node"))
                : Optional.empty();
    }

    /** Returns the instance that replaces a stored one. It keeps the status, the reported check results and the health of the node. */
    ProtocolInstanceResource replacing(ProtocolInstanceResource stored) {
        InstanceSpec replacement = common().specReplacing(stored.common());
        List<Check> checks = Stream.concat(
                        replacement.checks().stream()
                                .filter(check -> !check.name().equals(NODE_CHECK)),
                        stored.spec.checks().stream()
                                .filter(check -> check.name().equals(NODE_CHECK)))
                .toList();
        JsonNode merged = parsedDocument();
        if (merged instanceof ObjectNode fields && stored.parsedDocument() instanceof ObjectNode current) {
            fields.setAll(current.retain(
                    stored.protocol.equals(protocol)
                            ? List.of("maintenance", "status", "overriddenStatus")
                            : List.of()));
        }
        return new ProtocolInstanceResource(
                replacement.withChecks(checks), protocol, merged.toString(), stored.leaseId);
    }

    private JsonNode parsedDocument() {
        try {
            return JSON.readTree(document);
        } catch (JsonProcessingException e) {
            return JSON.missingNode(); // the node rejects the document, and gives the reason
        }
    }

    private static void addFields(String name, JsonNode json, Map<String, Object> fields) {
        if (STATE.matcher(name).matches()) {
            return;
        }
        json.properties().forEach(field -> addFields(name + ' ' + field.getKey(), field.getValue(), fields));
        for (int i = 0; json.isArray() && i < json.size(); i++) {
            addFields(name + ' ' + i, json.get(i), fields);
        }
        // Releases differ in the defaults that they omit. The definition of a check may have secret headers.
        if (json.isBoolean() ? json.asBoolean() : !json.asText().isEmpty()) {
            fields.put(
                    name, name.endsWith(" definition") ? StandardCharsets.UTF_8.encode(json.asText()) : json.asText());
        }
    }
}
