package io.serviceregistry.cli.kubernetes.exporter;

import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubePort;
import java.util.Comparator;
import java.util.List;

/**
 * Identifies an exported endpoint. All endpoints of a slice have the same ports, so the ports are part of the identity.
 *
 * @param address an IP address in canonical form
 * @param ports sorted by name
 */
record ExportKey(KubeName service, String address, List<KubePort> ports) {
    ExportKey {
        ports = ports.stream().sorted(Comparator.comparing(KubePort::name)).toList();
    }

    String addressType() {
        return addressTypeOf(address);
    }

    static String addressTypeOf(String address) {
        return address.contains(":") ? KubeEndpointSlice.IPV6 : KubeEndpointSlice.IPV4;
    }

    /** Returns true if both keys have the same address and a port number in common, as after an edit of the other ports. */
    boolean overlaps(ExportKey other) {
        return address.equals(other.address)
                && ports.stream()
                        .anyMatch(port -> other.ports.stream().anyMatch(each -> each.number() == port.number()));
    }

    @Override
    public String toString() {
        return "endpoint " + address + " of Service " + service;
    }
}
