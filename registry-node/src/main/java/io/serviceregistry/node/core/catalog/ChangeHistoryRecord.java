package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * An entry in the change history: one change to an instance, and the caller that made it.
 *
 * @param number the sequence number in the history
 * @param wallMillis the leader's wall-clock time, or 0 if the log entry had none
 * @param caller empty if the registry made the change itself
 * @param user the user of the caller's JWT, or empty
 * @param detail a human-readable description of the change
 */
public record ChangeHistoryRecord(
        long number,
        long revision,
        long wallMillis,
        InstanceKey key,
        ChangeReason reason,
        String caller,
        String user,
        String address,
        String detail,
        InstanceTrace trace)
        implements Fingerprint.Part {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(number)
                .add(revision)
                .add(wallMillis)
                .add(key)
                .add(reason.number())
                .add(caller)
                .add(address)
                .add(detail)
                .add(trace);
        if (!user.isEmpty()) {
            fingerprint.add(user);
        }
    }
}
