package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.common.Fingerprint;

/** A no-op command. A read waits until it has been applied, and then sees all earlier writes. */
public record Barrier() implements Command {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(12);
    }
}
