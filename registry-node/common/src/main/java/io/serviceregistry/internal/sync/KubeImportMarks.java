package io.serviceregistry.internal.sync;

/** The names by which the Kubernetes bridge and the nodes recognize its instances. They are stored, so later releases must keep them. */
public final class KubeImportMarks {
    /** The service of the bridge's own instance, whose id is the name of its Kubernetes cluster. */
    public static final String BRIDGE_SERVICE = "kubernetes-bridge";

    /** The metadata key that marks an imported instance. */
    public static final String SOURCE_KEY = "registry.source";

    private KubeImportMarks() {}

    /** Returns the value of {@link #SOURCE_KEY} on the instances that were imported from a cluster. */
    public static String source(String cluster) {
        return "kubernetes:" + cluster;
    }
}
