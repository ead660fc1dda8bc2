package io.serviceregistry.node.core.view;

import io.serviceregistry.node.core.catalog.InstanceGroup;

/** The namespace of a list or a watch, which is either one name or {@link #ALL}. */
public final class NamespaceSelector {

    /** Selects every namespace except those that store Consul nodes. */
    public static final String ALL = InstanceGroup.ALL_NAMESPACES;

    private NamespaceSelector() {}

    public static boolean isAll(String selector) {
        return selector.equals(ALL);
    }

    public static boolean covers(String selector, String namespace) {
        return selector.equals(namespace) || (isAll(selector) && !InstanceGroup.isReserved(namespace));
    }
}
