package io.serviceregistry.cli.kubernetes.model;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.internal.SelectorSyntax;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A Service, with its annotations parsed.
 *
 * @param creationTimestamp in RFC 3339 and UTC, so that an earlier time sorts first
 * @param imported true if its endpoints are to be copied into the registry
 * @param exported true if the bridge is to write its EndpointSlices
 * @param registryService the name of the service in the registry
 * @param merges true if its endpoints may join those of another Kubernetes namespace in that service
 * @param createdByBridge true if it has the bridge's manager label
 * @param addressTypes its address families, the primary one first; empty if it declares none
 * @param clusterIps empty if it is headless
 */
public record KubeService(
        KubeName name,
        String uid,
        String creationTimestamp,
        boolean imported,
        boolean exported,
        String registryService,
        boolean merges,
        boolean createdByBridge,
        List<String> addressTypes,
        List<InetAddress> clusterIps,
        List<KubePort> ports,
        InstanceAttributes attributes,
        ExportOptions exportOptions,
        boolean malformed,
        List<Problem> scopedProblems)
        implements KubeObject {

    /** The values that the annotations set on each imported instance. */
    public record InstanceAttributes(Set<String> tags, int weight, Map<String, String> metadata) {
        static final InstanceAttributes DEFAULT =
                new InstanceAttributes(Set.of(), InstanceSpec.DEFAULT_WEIGHT, Map.of());
    }

    /** The kind of copy that a problem affects. */
    public enum Scope {
        IMPORT,
        SLICES,
        SERVICE_ENTRY
    }

    /** A part of the Service that was skipped. */
    public record Problem(Scope scope, String description) {}

    /** The value of an annotation that is true or false. */
    public enum Flag {
        ON,
        OFF,
        INVALID
    }

    /**
     * The annotations that select the exported instances, and that request an Istio ServiceEntry.
     *
     * @param selector null if it is invalid. Ignoring it would send traffic to instances that it should exclude
     * @param exportTo the visibility of the Service in Istio, as a valid field of a ServiceEntry; empty for the default of the mesh
     */
    public record ExportOptions(
            @Nullable List<SelectorSyntax.Term> selector, Flag serviceEntry, List<String> exportTo) {
        static final ExportOptions DEFAULT = new ExportOptions(List.of(), Flag.OFF, List.of());

        public boolean selects(InstanceSpec spec) {
            return selector != null
                    && selector.stream().allMatch(term -> term.matches(spec.tags(), spec.zone(), spec.metadata()));
        }
    }

    @Override
    public List<String> problems() {
        return problems(scope -> true);
    }

    public List<String> problems(Predicate<Scope> wanted) {
        return scopedProblems.stream()
                .filter(problem -> wanted.test(problem.scope()))
                .map(Problem::description)
                .toList();
    }

    /** Returns true if its primary address family is IPv6. */
    public boolean ipv6First() {
        return addressTypes.indexOf(KubeEndpointSlice.IPV6) == 0;
    }

    /** Returns true if the Service may have endpoints of this address family. */
    public boolean hasAddressType(String addressType) {
        return addressTypes.isEmpty() || addressTypes.contains(addressType);
    }

    /** Returns true if the instances to export cannot be determined, so that the existing copies must remain. */
    public boolean isExportUnknown() {
        return malformed || exportOptions.selector() == null;
    }

    /** Returns this Service, with the selector of its previous version if its own is invalid and both export the same service. */
    public KubeService withFallbackSelector(@Nullable KubeService previous) {
        if (exportOptions.selector() != null
                || previous == null
                || !previous.exported
                || !previous.uid.equals(uid)
                || !previous.registryService.equals(registryService)) {
            return this;
        }
        var options = new ExportOptions(
                previous.exportOptions.selector(), exportOptions.serviceEntry(), exportOptions.exportTo());
        return new KubeService(
                name,
                uid,
                creationTimestamp,
                imported,
                exported,
                registryService,
                merges,
                createdByBridge,
                addressTypes,
                clusterIps,
                ports,
                attributes,
                options,
                malformed,
                scopedProblems);
    }
}
