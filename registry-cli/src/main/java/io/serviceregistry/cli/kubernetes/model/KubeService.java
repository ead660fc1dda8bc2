package io.serviceregistry.cli.kubernetes.model;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.internal.SelectorSyntax;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A Service, with its annotations parsed.
 *
 * @param imported true if its endpoints are to be copied into the registry
 * @param exported true if the bridge is to write its EndpointSlices
 * @param registryService the name of the service in the registry
 * @param createdByBridge true if it has the bridge's manager label
 * @param ipv6First true if its primary address family is IPv6
 * @param clusterIps empty if it is headless
 */
public record KubeService(
        KubeName name,
        String uid,
        boolean imported,
        boolean exported,
        String registryService,
        boolean createdByBridge,
        boolean ipv6First,
        List<InetAddress> clusterIps,
        List<KubePort> ports,
        InstanceAttributes attributes,
        ExportOptions exportOptions,
        boolean malformed,
        List<String> problems)
        implements KubeObject {

    /** The values that the annotations set on each imported instance. */
    public record InstanceAttributes(Set<String> tags, int weight, Map<String, String> metadata) {
        static final InstanceAttributes DEFAULT =
                new InstanceAttributes(Set.of(), InstanceSpec.DEFAULT_WEIGHT, Map.of());
    }

    /** The annotations that select the exported instances, and that request an Istio ServiceEntry. */
    public record ExportOptions(List<SelectorSyntax.Term> selector, boolean serviceEntry) {
        static final ExportOptions DEFAULT = new ExportOptions(List.of(), false);

        public boolean selects(InstanceSpec spec) {
            return selector.stream().allMatch(term -> term.matches(spec.tags(), spec.zone(), spec.metadata()));
        }
    }
}
