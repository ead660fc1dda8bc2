package io.serviceregistry.node.api.error;

import io.serviceregistry.node.core.federation.RemoteCluster;

/** Thrown if a request reads or writes a namespace whose home is a remote cluster. The request had no effect. */
public final class WrongClusterException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String namespace;
    private final String cluster;
    private final String addresses;
    private final boolean tls;

    /** Creates the error. {@code withAddresses} is false for a caller that may not learn the addresses of the home. */
    public WrongClusterException(String namespace, RemoteCluster home, boolean withAddresses) {
        super(
                "the home of the namespace " + namespace + " is the cluster " + home.name()
                        + (withAddresses
                                ? "; send the request to that cluster, such as to its gRPC address "
                                        + home.addresses().get(0)
                                : "; only authenticated callers receive its addresses"),
                null,
                false,
                false);
        this.namespace = namespace;
        this.cluster = home.name();
        this.addresses = withAddresses ? String.join(",", home.addresses()) : "";
        this.tls = home.tls();
    }

    public String namespace() {
        return namespace;
    }

    public String cluster() {
        return cluster;
    }

    /** Returns the gRPC addresses of the home, separated by commas, or an empty string if the caller may not learn them. */
    public String addresses() {
        return addresses;
    }

    public boolean tls() {
        return tls;
    }
}
