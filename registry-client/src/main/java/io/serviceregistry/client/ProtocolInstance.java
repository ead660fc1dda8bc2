package io.serviceregistry.client;

import java.util.Objects;

/**
 * An instance with the data of the protocol through which it was registered. Only tools that import backups need this type.
 *
 * @param spec the fields that all protocols share
 * @param protocol such as {@code consul} or {@code eureka}; empty for the registry's own API
 * @param document the protocol's data as a backup stores it. Later releases may add to its format
 * @param leaseId the lease of the stored instance, or 0 if there is none
 */
public record ProtocolInstance(InstanceSpec spec, String protocol, String document, long leaseId) {

    public ProtocolInstance {
        Objects.requireNonNull(spec, "spec");
        Objects.requireNonNull(protocol, "protocol");
        Objects.requireNonNull(document, "document");
    }
}
