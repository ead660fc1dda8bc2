package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;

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

    /**
     * Returns the estimated heap of this data. If the document is compact JSON, each string in a list counts a second time, with an index
     * entry, because a protocol server may index it, as the Consul API does with tags.
     */
    long heapBytes() {
        long bytes = HeapSize.of(protocol) + HeapSize.of(document);
        int start = document.indexOf('"');
        while (start >= 0) {
            int end = start + 1;
            while (end < document.length() && document.charAt(end) != '"') {
                end += document.charAt(end) == '\\' ? 2 : 1;
            }
            if (end < document.length() && !document.startsWith(":", start - 1) && !document.startsWith(":", end + 1)) {
                bytes += 48 + HeapSize.of(document.substring(start + 1, end));
            }
            start = document.indexOf('"', end + 1);
        }
        return bytes;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(protocol).add(document);
    }
}
