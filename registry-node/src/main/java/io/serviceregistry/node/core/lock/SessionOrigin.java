package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Who opened a session, from where and when. It is only displayed, so the time is that of the leader's wall clock.
 *
 * @param caller the user or first name of the caller, or empty if it was anonymous
 */
public record SessionOrigin(String caller, String address, long openedAtUnixMillis) implements Fingerprint.Part {
    /** The origin of a session that is older than the feature level that records it. */
    public static final SessionOrigin UNKNOWN = new SessionOrigin("", "", 0);

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(caller).add(address).add(openedAtUnixMillis);
    }
}
