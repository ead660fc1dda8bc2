package io.serviceregistry.cli.kubernetes.model;

import java.util.List;

/** A Service, an EndpointSlice or a ServiceEntry. */
public sealed interface KubeObject permits KubeService, KubeExportObject {
    KubeName name();

    /** Returns true if only the identity of the object could be read. Its other fields are then empty, which does not mean absent. */
    boolean malformed();

    /** Returns a description of each part of the object that was skipped. */
    List<String> problems();
}
