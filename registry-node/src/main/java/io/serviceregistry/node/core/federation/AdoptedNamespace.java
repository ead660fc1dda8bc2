package io.serviceregistry.node.core.federation;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/**
 * A namespace that a cluster took over from another home.
 *
 * @param formerAddresses the addresses of the link to the former home, or empty if that home is not known
 */
public record AdoptedNamespace(String namespace, List<String> formerAddresses) implements Fingerprint.Part {
    public AdoptedNamespace {
        formerAddresses = List.copyOf(formerAddresses);
    }

    /** Returns true if the former home had one of the addresses. */
    public boolean cameFrom(List<String> addresses) {
        return addresses.stream().anyMatch(address -> formerAddresses.stream().anyMatch(address::equalsIgnoreCase));
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(namespace).add(formerAddresses.size());
        formerAddresses.forEach(fingerprint::add);
    }
}
