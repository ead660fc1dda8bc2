package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.internal.EscapedServiceNames;

/** Maps between Consul's service names and the registry's, which are {@linkplain EscapedServiceNames escaped}. Both are case-sensitive. */
public final class ConsulServiceNames {
    private ConsulServiceNames() {}

    public static String toRegistry(String name) {
        return EscapedServiceNames.escape(name);
    }

    public static String toConsul(String service) {
        return EscapedServiceNames.unescape(service);
    }
}
