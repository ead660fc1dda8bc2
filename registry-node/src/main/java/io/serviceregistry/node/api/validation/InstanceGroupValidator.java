package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Validates the group of instances that a request drains. */
public final class InstanceGroupValidator {
    /** Bounds the size of an override. */
    static final int MAX_EXCEPTIONS = 100;

    /** The fields of the request, each of which may be empty. */
    public record Draft(
            String namespace,
            boolean allNamespaces,
            String service,
            String instanceId,
            String zone,
            String host,
            String selector) {}

    private InstanceGroupValidator() {}

    /**
     * Returns the canonical scope. An instance, a service or a zone has the same one as in the API of single overrides. A host or zone
     * without a namespace and a service is meant as a whole, and covers all namespaces.
     */
    public static OverrideScope scope(Draft draft) {
        if (draft.allNamespaces() && !(draft.namespace() + draft.service()).isEmpty()) {
            throw new FieldValidationException(
                    "group.all_namespaces", "true", "false if a namespace or service is given");
        }
        boolean everywhere = draft.allNamespaces()
                || ((draft.namespace() + draft.service()).isEmpty() && !(draft.host() + draft.zone()).isEmpty());
        String namespace = everywhere
                ? InstanceGroup.ALL_NAMESPACES
                : InstanceValidator.namespace("group.namespace", draft.namespace());
        String service =
                FieldValidator.optionalName("group.service", draft.service(), InstanceValidator.MAX_NAME_BYTES);
        String zone = FieldValidator.optionalName("group.zone", draft.zone(), InstanceValidator.MAX_SHORT_NAME_BYTES);
        String host = draft.host().isEmpty() ? "" : host(draft.host());
        String selector = WeightValidator.selector("group.selector", draft.selector());
        if ((zone + host + selector).isEmpty()) {
            if (service.isEmpty()) {
                throw new FieldValidationException("group", "", "a service, zone, host or selector");
            }
            return draft.instanceId().isEmpty()
                    ? OverrideScope.of(new ServiceKey(namespace, service))
                    : OverrideScope.of(
                            InstanceValidator.key("group", InstanceKey.of(namespace, service, draft.instanceId())));
        }
        if (!draft.instanceId().isEmpty()) {
            throw new FieldValidationException(
                    "group.instance_id", draft.instanceId(), "empty if a zone, host or selector is given");
        }
        return (service + host + selector).isEmpty() && !everywhere
                ? OverrideScope.of(new ZoneKey(namespace, zone))
                : new InstanceGroup(namespace, service, host, zone, new StoredSelector(selector));
    }

    /** Returns the services that an override leaves alone, with their namespaces, and sorted. */
    public static List<ServiceKey> exceptions(OverrideScope scope, List<ServiceKey> services) {
        FieldValidator.count("except_services", services.size(), MAX_EXCEPTIONS);
        SortedSet<ServiceKey> checked = new TreeSet<>();
        for (int i = 0; i < services.size(); i++) {
            ServiceKey given = services.get(i);
            boolean inherits = given.namespace().isEmpty();
            if (inherits && scope.namespace().equals(InstanceGroup.ALL_NAMESPACES)) {
                throw new FieldValidationException(
                        "except_services",
                        given.service(),
                        "a namespace and a service, because the group covers all namespaces");
            }
            ServiceKey service = InstanceValidator.service(
                    "except_services[" + i + "].",
                    inherits ? new ServiceKey(scope.namespace(), given.service()) : given);
            if (scope.findService().isPresent() || !scope.coversNamespace(service.namespace())) {
                throw new FieldValidationException(
                        "except_services",
                        service.toString(),
                        "a service in the namespace of the group, which must not name a service itself");
            }
            checked.add(service);
        }
        return List.copyOf(checked);
    }

    private static String host(String text) {
        String host = FieldValidator.text("group.host", text.strip(), InstanceValidator.MAX_NAME_BYTES);
        String uri = "tcp://" + (host.contains(":") && !host.startsWith("[") ? '[' + host + ']' : host) + ":1";
        if (host.chars().anyMatch(c -> "@/?#".indexOf(c) >= 0)
                || !ParsedEndpoint.isValid(uri)
                || EndpointAddresses.hostOf(uri).isEmpty()) {
            throw new FieldValidationException(
                    "group.host", text, "one IP address or host name, without a scheme or port");
        }
        return EndpointAddresses.hostOf(uri);
    }
}
