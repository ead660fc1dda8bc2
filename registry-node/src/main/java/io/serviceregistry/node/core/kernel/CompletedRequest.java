package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.common.Fingerprint;

/**
 * A completed request and its result, stored to deduplicate retries.
 *
 * @param fingerprint the command's fingerprint, which detects a different command that reuses the request id
 */
public record CompletedRequest(Key key, long fingerprint, CommandResult result) implements Fingerprint.Part {
    /** The client id and sequence number that identify a request. */
    public record Key(String clientId, long sequence) {}

    @Override
    public void addTo(Fingerprint digest) {
        digest.add(key.clientId())
                .add(key.sequence())
                .add(fingerprint)
                .add(result.position().revision())
                .add(result.position().logIndex())
                .add(result.position().commandIndex())
                .add(result.position().timeMillis())
                .add(result.outcome());
    }
}
