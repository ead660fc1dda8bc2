package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;

/** An address at which an instance accepts requests. The name may be empty. */
public record Endpoint(String name, String uri) implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(name).add(uri);
    }
}
