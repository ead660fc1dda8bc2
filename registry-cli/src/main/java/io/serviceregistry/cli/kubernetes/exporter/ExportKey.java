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
        return address.contains(":") ? KubeEndpointSlice.IPV6 : KubeEndpointSlice.IPV4;
    }

    @Override
    public String toString() {
        return "endpoint " + address + " of Service " + service;
    }
}
