package io.serviceregistry.node.http.rest;

import java.util.List;

/** The paths that are made of methods of the public schema. */
public final class SchemaPaths {
    private SchemaPaths() {}

    /** As a server lists its routes: {@code /a/:b}. */
    public static List<String> all() {
        return RestRoutes.bindings().stream()
                .map(binding -> binding.path().shape().replaceAll("\\{([^}]*)}", ":$1"))
                .toList();
    }
}
