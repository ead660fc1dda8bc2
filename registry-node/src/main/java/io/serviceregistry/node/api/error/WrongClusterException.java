package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.error.ApiException;
import java.util.Map;

/** Thrown if a request reads or writes a namespace whose home is a remote cluster. The request had no effect. */
public final class WrongClusterException extends ApiException {
    private static final long serialVersionUID = 1L;

    /** Creates the error. {@code withAddresses} is false for a caller that may not learn the addresses of the home. */
    public WrongClusterException(String namespace, RemoteCluster home, boolean withAddresses) {
        super(
                ErrorCode.WRONG_CLUSTER,
                "the home of the namespace " + namespace + " is the cluster " + home.name()
                        + (withAddresses
                                ? "; send the request to that cluster, such as to its gRPC address "
                                        + home.addresses().get(0)
                                : "; only authenticated callers receive its addresses"),
                Map.of(
                        "namespace",
                        namespace,
                        "cluster",
                        home.name(),
                        "addresses",
                        withAddresses ? String.join(",", home.addresses()) : "",
                        "tls",
                        Boolean.toString(home.tls())));
    }
}
