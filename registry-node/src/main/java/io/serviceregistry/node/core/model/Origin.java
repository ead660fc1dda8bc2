package io.serviceregistry.node.core.model;

/**
 * What only one protocol knows of an instance, kept with it and given back whole.
 *
 * @param door the door that wrote it
 * @param document opaque to all but that door
 */
public record Origin(String door, String document) implements Fingerprint.Part {
    public static final Origin NONE = new Origin("", "");

    /** Holds the tags and metadata of a large Consul service. Checked before the log only, so every release applies it. */
    public static final int MAX_DOCUMENT_BYTES = 65_536;

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(door).add(document);
    }
}
