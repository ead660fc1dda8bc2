package io.serviceregistry.node.protocol.consul.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.common.ProtocolInstanceImporter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Validates the Consul data of an instance from a backup. The catalog and DNS trust stored documents, so one malformed document would fail
 * the reads of a whole namespace. Uses no index of the Consul API, which may be disabled on this node.
 */
public final class ConsulImportValidator {

    private static final int MAX_PORT_OR_WEIGHT = 65_535;
    private static final Set<String> CHECK_TYPES = Set.of("", "ttl", "http", "tcp", "grpc");
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private ConsulImportValidator() {}

    /** Returns the data to store, or throws {@link FieldValidationException} if it is invalid or conflicts with the catalog. */
    public static ProtocolSpecificData validate(InstanceSpec spec, CatalogView view) {
        ConsulInstanceData data;
        try {
            data = JSON.readValue(spec.origin().document(), ConsulInstanceData.class);
            require(isComplete(JSON.valueToTree(data)), "a missing or malformed field");
            requireValidService(spec, data);
            requireValidChecks(data);
        } catch (JsonProcessingException e) {
            throw invalid("malformed JSON or an unknown field");
        } catch (ConsulApiException e) {
            throw invalid("an invalid address");
        }
        requireNoConflict(spec, data, view);
        InstanceKey node = StoredConsulNode.registration(data.node())
                .key(ConsulOriginFields.nodeNamespace(spec.key().service().namespace()));
        // A service that records the failed agent of a missing node would be removed at once.
        return (view.find(node).isPresent() ? data : data.withNode(data.node().withSynced(null))).toOrigin();
    }

    private static boolean isComplete(JsonNode json) {
        for (JsonNode child : json) {
            if (!isComplete(child)) {
                return false;
            }
        }
        return !json.isNull() && StandardCharsets.UTF_8.newEncoder().canEncode(json.asText());
    }

    private static void requireValidService(InstanceSpec spec, ConsulInstanceData data) {
        ConsulInstanceData.Service service = data.service();
        ServiceKey name = spec.key().service();
        ConsulRegistration registration = ConsulOriginFields.findNamespaceOfNode(spec)
                        .isPresent()
                ? StoredConsulNode.registration(data.node())
                : new ConsulRegistration(data.node(), name.service(), service, Map.of(), List.of(), data.maintenance());
        require(
                !data.node().name().isEmpty()
                        && !service.id().isEmpty()
                        && registration.service().equals(service)
                        && registration.key(name.namespace()).equals(spec.key()),
                "the identity of another instance");
        require(!data.copied(), "a copy made by the bridge");
        require(
                service.passing() > 0
                        && IntStream.of(service.port(), service.passing(), service.warning())
                                .allMatch(number -> number >= 0 && number <= MAX_PORT_OR_WEIGHT),
                "an invalid port or weight");
        require(
                !spec.endpoints().isEmpty()
                        && !ConsulRegistration.host("service", data.host()).isEmpty()
                        && ConsulRegistration.host("node", data.node().address())
                                .equals(data.node().address()),
                "an invalid address");
    }

    private static void requireValidChecks(ConsulInstanceData data) throws JsonProcessingException {
        require(data.checks().size() <= InstanceValidator.MAX_CHECKS, "too many checks");
        Set<String> ids = new HashSet<>();
        for (ConsulInstanceData.CheckLabel check : data.checks()) {
            require(
                    ids.add(check.id())
                            && CHECK_TYPES.contains(check.type())
                            && check.ttlMillis() >= 0
                            && check.ttlMillis() <= TimeUnit.NANOSECONDS.toMillis(Long.MAX_VALUE)
                            && (check.definition().isEmpty()
                                    || JSON.readTree(check.definition()).isObject()),
                    "an invalid check");
        }
    }

    /** Rejects an id that would make the owner's requests ambiguous, and a missing node that would move or fail the services now on it. */
    private static void requireNoConflict(InstanceSpec spec, ConsulInstanceData data, CatalogView view) {
        Optional<String> ofNode = ConsulOriginFields.findNamespaceOfNode(spec);
        String namespace = ofNode.orElse(spec.key().service().namespace());
        boolean createsNode = ofNode.isPresent() && view.find(spec.key()).isEmpty();
        for (InstanceSpec neighbor : othersOnNode(spec.key(), namespace, view)) {
            ConsulInstanceData other = ConsulInstanceData.of(neighbor);
            if (createsNode
                    && !other.copied()
                    && (!spec.checks().isEmpty() || spec.status() != DeclaredInstanceStatus.UP)) {
                throw conflict(neighbor, "this Consul node without its checks or maintenance mode");
            }
            if (other.copied() || (other.node().guest() && !data.node().guest())) {
                continue; // any registrant can be a guest, and must not be able to block an import
            }
            if (ofNode.isEmpty()
                    && !ConsulOriginFields.isNodeRecord(neighbor, namespace)
                    && other.service().id().equals(data.service().id())) {
                throw conflict(neighbor, "the same Consul service id");
            }
            if (other.checks().stream()
                    .anyMatch(theirs ->
                            data.checks().stream().anyMatch(own -> own.id().equals(theirs.id())))) {
                throw conflict(neighbor, "the same Consul check id");
            }
            if (createsNode
                    && !other.node().address().isEmpty()
                    && !other.node().address().equals(data.node().address())) {
                throw conflict(neighbor, "another address for this Consul node");
            }
        }
    }

    /** Finds the instances of a node by the prefix {@code NODE/} of their ids, with one binary search for each service. */
    private static List<InstanceSpec> othersOnNode(InstanceKey key, String namespace, CatalogView view) {
        String prefix = key.instanceId().substring(0, key.instanceId().indexOf('/') + 1);
        return Stream.concat(view.serviceKeys(namespace), view.serviceKeys(ConsulOriginFields.nodeNamespace(namespace)))
                .flatMap(service ->
                        withPrefix(view.service(service).orElseThrow().version(), prefix))
                .map(Instance::spec)
                .filter(other ->
                        !other.key().equals(key) && other.origin().protocol().equals(ConsulInstanceData.PROTOCOL))
                .toList();
    }

    private static Stream<Instance> withPrefix(PersistentSortedMap<String, Instance> instances, String prefix) {
        // Collections.binarySearch would iterate over a large list that is not RandomAccess.
        List<Instance> sorted = instances.values();
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).key().instanceId().compareTo(prefix) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return IntStream.range(low, sorted.size())
                .mapToObj(sorted::get)
                .takeWhile(each -> each.key().instanceId().startsWith(prefix));
    }

    private static void require(boolean valid, String otherwise) {
        if (!valid) {
            throw invalid(otherwise);
        }
    }

    private static FieldValidationException invalid(String found) {
        return FieldValidationException.describing(
                ProtocolInstanceImporter.DOCUMENT_FIELD, found, "the Consul data that a backup has for this instance");
    }

    private static FieldValidationException conflict(InstanceSpec other, String what) {
        return FieldValidationException.describing(
                ProtocolInstanceImporter.DOCUMENT_FIELD,
                other.key() + " now has " + what,
                "no conflict; deregister it first");
    }
}
