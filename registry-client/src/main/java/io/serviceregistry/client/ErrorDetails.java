package io.serviceregistry.client;

import java.io.Serializable;
import java.util.Map;
import java.util.Objects;

/**
 * The machine-readable details of a failed call.
 *
 * @param reason the stable error code
 * @param outcome whether the call may have taken effect
 * @param retrySafe whether a retry may succeed and cannot apply the request twice
 * @param metadata additional values from the registry, such as {@code field}, {@code value}, {@code rule} and {@code limit}
 */
public record ErrorDetails(ErrorReason reason, Outcome outcome, boolean retrySafe, Map<String, String> metadata)
        implements Serializable {

    private static final long serialVersionUID = 1L;

    public ErrorDetails {
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(outcome, "outcome");
        metadata = Map.copyOf(metadata);
    }

    /** Returns the error metadata with the given key, or an empty string if the registry sent none. */
    String metadataValue(String name) {
        return metadata.getOrDefault(name, "");
    }
}
