package io.serviceregistry.node.boot;

import org.jspecify.annotations.Nullable;

/** The version of this build. */
final class NodeVersion {
    /** The version in the jar's manifest, or "development" if the classes are not loaded from a jar. */
    static final String CURRENT = of(NodeVersion.class.getPackage().getImplementationVersion());

    private NodeVersion() {}

    private static String of(@Nullable String manifest) {
        return manifest == null ? "development" : manifest;
    }
}
