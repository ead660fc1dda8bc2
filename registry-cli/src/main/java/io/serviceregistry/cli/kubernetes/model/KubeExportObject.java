package io.serviceregistry.cli.kubernetes.model;

/** An object of a kind into which the bridge exports instances. */
public sealed interface KubeExportObject extends KubeObject permits KubeEndpointSlice, KubeServiceEntry {
    KubeEndpointSlice.Version version();

    /** Returns true if the object has the bridge's manager label. */
    boolean ownedByBridge();
}
