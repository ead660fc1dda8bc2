package io.serviceregistry.cli.kubernetes.model;

/** The annotations and labels of the bridge. They are stored in Kubernetes, so later releases must still recognize them. */
public final class KubeMarks {
    public static final String IMPORT = "serviceregistry.io/import";
    public static final String EXPORT = "serviceregistry.io/export";
    public static final String NAME = "serviceregistry.io/name";
    public static final String TAGS = "serviceregistry.io/tags";
    public static final String WEIGHT = "serviceregistry.io/weight";
    public static final String SELECTOR = "serviceregistry.io/selector";
    public static final String SERVICE_ENTRY = "serviceregistry.io/service-entry";
    public static final String METADATA_PREFIX = "metadata.serviceregistry.io/";

    public static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";
    public static final String SLICE_MANAGER_LABEL = "endpointslice.kubernetes.io/managed-by";
    public static final String SERVICE_MANAGER_LABEL = "app.kubernetes.io/managed-by";

    /** The value of both manager labels on the objects that the bridge creates, and its field manager in server-side apply. */
    public static final String MANAGER = "bridge.serviceregistry.io";

    private KubeMarks() {}
}
