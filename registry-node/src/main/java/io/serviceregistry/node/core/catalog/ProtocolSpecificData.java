package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Protocol-specific data of an instance, which the registry stores and returns unchanged.
 *
 * @param protocol the protocol that wrote the data
 * @param document the data, opaque to all other protocols
 */
public record ProtocolSpecificData(String protocol, String document) implements Fingerprint.Part {
    public static final ProtocolSpecificData NONE = new ProtocolSpecificData("", "");

    /**
     * Maximum size of the protocol-specific data, enough for the tags and metadata of a large Consul service. It is checked only before a
     * command is logged, so every release can apply such a command.
     */
    public static final int MAX_DOCUMENT_BYTES = 65_536;

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(protocol).add(document);
    }
}
