package io.serviceregistry.node.boot;

import java.util.Objects;

/** The version of this build. */
final class NodeVersion {
    /** The version in the jar's manifest, or "development" if the classes are not loaded from a jar. */
    static final String CURRENT =
            Objects.requireNonNullElse(NodeVersion.class.getPackage().getImplementationVersion(), "development");

    private NodeVersion() {}
}
