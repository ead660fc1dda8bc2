package io.serviceregistry.cli.kubernetes.model;

/** The annotations and labels of the bridge. They are stored in Kubernetes, so later releases must still recognize them. */
public final class KubeMarks {
    public static final String IMPORT = "serviceregistry.io/import";
    public static final String EXPORT = "serviceregistry.io/export";
    public static final String NAME = "serviceregistry.io/name";
    public static final String MERGE = "serviceregistry.io/merge";
    public static final String TAGS = "serviceregistry.io/tags";
    public static final String WEIGHT = "serviceregistry.io/weight";
    public static final String SELECTOR = "serviceregistry.io/selector";
    public static final String SERVICE_ENTRY = "serviceregistry.io/service-entry";
    public static final String METADATA_PREFIX = "metadata.serviceregistry.io/";

    /** Istio's annotation for the namespaces that see a Service. */
    public static final String ISTIO_EXPORT_TO = "networking.istio.io/exportTo";

    /** The annotation of a slice that must be written again when another slice has given up a socket that both list. */
    public static final String SHARES_SOCKET = "serviceregistry.io/shares-socket";

    /** The annotation of a ServiceEntry whose {@code exportTo} the bridge has set. Without it, the field belongs to others. */
    public static final String COPIES_EXPORT_TO = "serviceregistry.io/copies-export-to";

    public static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";
    public static final String SLICE_MANAGER_LABEL = "endpointslice.kubernetes.io/managed-by";
    public static final String SERVICE_MANAGER_LABEL = "app.kubernetes.io/managed-by";

    /** The value of both manager labels on the objects that the bridge creates, and its field manager in server-side apply. */
    public static final String MANAGER = "bridge.serviceregistry.io";

    private KubeMarks() {}
}
