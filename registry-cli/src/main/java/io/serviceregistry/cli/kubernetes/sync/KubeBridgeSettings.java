package io.serviceregistry.cli.kubernetes.sync;

import io.serviceregistry.cli.text.Glob;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.internal.sync.KubeImportMarks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Defines which objects the bridge copies, and when it removes copies.
 *
 * @param cluster the name of the Kubernetes cluster in instance ids and metadata
 * @param kubeNamespaces the Kubernetes namespaces to watch; one empty name stands for all
 * @param defaultNamespace the registry namespace of the bridge's own instance, and of Services that {@code namespaceMap} does not cover
 * @param namespaceMap the registry namespace for a Kubernetes namespace
 * @param removalDelay how long a vanished endpoint may take to appear in another slice
 * @param massDeletionDelay how long copies remain if a list lacks most of their originals
 */
public record KubeBridgeSettings(
        String cluster,
        Set<String> kubeNamespaces,
        String defaultNamespace,
        Map<String, String> namespaceMap,
        Export export,
        Duration removalDelay,
        Duration massDeletionDelay) {
    /** The metadata key that marks an imported instance. */
    public static final String SOURCE_KEY = KubeImportMarks.SOURCE_KEY;

    /**
     * The settings of the export into Kubernetes.
     *
     * @param allowedNetworks the networks whose addresses may be exported; empty to disable the export
     * @param createPatterns the registry services for which the bridge creates Services
     * @param createNamespace the Kubernetes namespace of these Services
     * @param istio null to write no ServiceEntries
     */
    public record Export(
            List<CidrBlock> allowedNetworks,
            List<Glob> createPatterns,
            String createNamespace,
            @Nullable Istio istio) {
        public boolean isEnabled() {
            return !allowedNetworks.isEmpty();
        }
    }

    /**
     * The settings of Istio ServiceEntries.
     *
     * @param domain the suffix of their host names. An annotation cannot choose the host, because an entry captures it in the whole mesh
     * @param region the region of the instances that name none; may be empty
     */
    public record Istio(String domain, String region) {}

    /** Returns the value of {@link #SOURCE_KEY} on the instances that this bridge imports. */
    public String source() {
        return KubeImportMarks.source(cluster);
    }

    /** Returns the id of the imported instance for a pod name or an address. */
    public String instanceId(String kubeNamespace, String endpointId) {
        return cluster + '/' + kubeNamespace + '/' + endpointId;
    }

    public String registryNamespace(String kubeNamespace) {
        return namespaceMap.getOrDefault(kubeNamespace, defaultNamespace);
    }

    public Set<String> registryNamespaces() {
        Set<String> all = new TreeSet<>(namespaceMap.values());
        all.add(defaultNamespace);
        return all;
    }

    /** Returns the query for the instances that this bridge has imported, or for all others, in one namespace. */
    public WatchQuery watchQuery(String namespace, boolean imported) {
        return WatchQuery.of()
                .inNamespace(namespace)
                .withFilter(InstanceFilter.ALL)
                .withSelector(SOURCE_KEY + (imported ? "=" : "!=") + source());
    }
}
