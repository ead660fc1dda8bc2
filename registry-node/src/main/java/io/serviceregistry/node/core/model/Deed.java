package io.serviceregistry.node.core.model;

/**
 * A change of an instance and who made it, as the history keeps it.
 *
 * @param number its place in the history
 * @param wallMillis by the leader's clock; 0 when the entry did not say
 * @param caller empty when the registry did it
 * @param detail what changed, for people
 */
public record Deed(
        long number,
        long revision,
        long wallMillis,
        InstanceKey key,
        ChangeReason reason,
        String caller,
        String address,
        String detail)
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
                .add(detail);
    }
}
