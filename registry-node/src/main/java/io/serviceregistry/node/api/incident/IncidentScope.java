package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;

/**
 * The validated namespace, service and zone of a query. An empty name matches all, but a service implies the default namespace, unless the
 * namespace is given as {@code *}.
 */
public record IncidentScope(String namespace, String service, String zone) {
    public IncidentScope {
        boolean anyNamespace = namespace.equals("*");
        String given = anyNamespace ? "" : namespace;
        String checked = service.isEmpty()
                ? FieldValidator.optionalName("namespace", given, InstanceValidator.MAX_NAME_BYTES)
                : InstanceValidator.service("", new ServiceKey(given, service)).namespace();
        namespace = anyNamespace ? "" : checked;
        FieldValidator.optionalName("zone", zone, InstanceValidator.MAX_SHORT_NAME_BYTES);
    }

    public AccessScope accessScope() {
        if (namespace.isEmpty()) {
            return AccessScope.ANY_SERVICE;
        }
        return service.isEmpty() ? AccessScope.anyServiceIn(namespace) : new AccessScope(namespace, service);
    }

    public boolean matches(ServiceKey key) {
        return (service.isEmpty() || service.equals(key.service()))
                && (namespace.isEmpty() || namespace.equals(key.namespace()));
    }

    public boolean matches(ChangeHistoryRecord change) {
        return matches(change.key().service())
                && (zone.isEmpty() || zone.equals(change.trace().zone()));
    }
}
