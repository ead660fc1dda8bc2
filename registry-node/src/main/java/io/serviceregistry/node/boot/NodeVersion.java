package io.serviceregistry.node.boot;

import io.serviceregistry.internal.BuildVersion;

/** The version and the commit of this build. */
final class NodeVersion {
    static final String CURRENT = BuildVersion.of(NodeVersion.class, "registry-node");

    private NodeVersion() {}
}
