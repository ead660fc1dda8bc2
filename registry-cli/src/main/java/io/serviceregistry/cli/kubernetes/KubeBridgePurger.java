package io.serviceregistry.cli.kubernetes;

import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.api.KubeStatusException;
import io.serviceregistry.cli.kubernetes.importer.ImportedInstanceWriter;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeObject;
import io.serviceregistry.cli.kubernetes.model.KubeServiceEntry;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.LeaseUnknownException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Removes the copies of a stopped bridge. Each step can be repeated after a failure. */
public record KubeBridgePurger(KubeBridgeSettings settings) {
    /** Deregisters the imported instances and the bridge's own instance, and returns the number of the former. */
    public int purgeInstances(RegistryClient registry, Duration timeout) {
        int removed = 0;
        for (String namespace : settings.registryNamespaces()) {
            try (InstanceWatch watch = registry.watch(settings.watchQuery(namespace, true))) {
                removed += deregister(registry, watch.awaitSynced(timeout).all());
            }
        }
        try {
            var unused = registry.deregister(KubeBridge.ownKey(settings));
        } catch (InstanceNotFoundException ignored) {
            // The bridge never ran, or was already purged.
        }
        return removed;
    }

    /** Deletes the bridge's EndpointSlices, and returns their number. */
    public int purgeSlices(KubeApiClient api) throws IOException {
        int removed = 0;
        String selector = KubeMarks.SLICE_MANAGER_LABEL + '=' + KubeMarks.MANAGER;
        for (String namespace : settings.kubeNamespaces()) {
            for (KubeObject object : api.list(KubeResource.ENDPOINT_SLICES, namespace, selector, unnamed -> {})
                    .objects()) {
                if (object instanceof KubeEndpointSlice slice
                        && slice.ownedByBridge()
                        && api.delete(
                                KubeResource.ENDPOINT_SLICES,
                                slice.name(),
                                slice.version().uid())) {
                    removed++;
                }
            }
        }
        return removed;
    }

    /** Deletes the bridge's ServiceEntries, and returns their number. */
    public int purgeServiceEntries(KubeApiClient api) throws IOException {
        int removed = 0;
        for (String namespace : settings.kubeNamespaces()) {
            for (KubeObject object : listServiceEntries(api, namespace)) {
                if (object instanceof KubeServiceEntry entry
                        && entry.ownedByBridge()
                        && api.delete(
                                KubeResource.SERVICE_ENTRIES,
                                entry.name(),
                                entry.version().uid())) {
                    removed++;
                }
            }
        }
        return removed;
    }

    private static List<KubeObject> listServiceEntries(KubeApiClient api, String namespace) throws IOException {
        String selector = KubeMarks.SERVICE_MANAGER_LABEL + '=' + KubeMarks.MANAGER;
        try {
            return api.list(KubeResource.SERVICE_ENTRIES, namespace, selector, unnamed -> {})
                    .objects();
        } catch (KubeStatusException e) {
            if (e.code() == KubeStatusException.NOT_FOUND) {
                return List.of(); // Istio is not installed
            }
            throw e;
        }
    }

    private static int deregister(RegistryClient registry, List<Instance> instances) {
        int removed = 0;
        for (int from = 0; from < instances.size(); from += ImportedInstanceWriter.MAX_CONCURRENT_WRITES) {
            List<CompletableFuture<AnswerHeader>> writes = instances.stream()
                    .skip(from)
                    .limit(ImportedInstanceWriter.MAX_CONCURRENT_WRITES)
                    .map(instance -> registry.async().deregister(instance.key(), instance.leaseId()))
                    .toList();
            for (CompletableFuture<AnswerHeader> write : writes) {
                removed += isApplied(write) ? 1 : 0;
            }
        }
        return removed;
    }

    /** Returns false if another client has removed or replaced the instance meanwhile. */
    private static boolean isApplied(CompletableFuture<AnswerHeader> write) {
        try {
            var unused = write.join();
            return true;
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof InstanceNotFoundException
                    || cause instanceof LeaseUnknownException
                    || cause instanceof LeaseReplacedException) {
                return false;
            }
            throw cause instanceof RegistryException rejection ? rejection : e;
        }
    }
}
