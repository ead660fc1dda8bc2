package io.serviceregistry.cli.kubernetes.importer;

import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.client.InstanceKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each registry service to one Kubernetes namespace, so that the same manifest in two namespaces does not mix their pods.
 *
 * <p>The owner is the namespace that already has instances in the service, which is how a restarted bridge recognizes it. If several have,
 * it is the one that does not merge, because only the owner gets instances without that. Otherwise the oldest Service decides. A namespace
 * remains the owner for as long as it has a Service or an instance. Not thread-safe.
 */
final class RegistryServiceOwners {
    private static final Comparator<KubeService> OLDEST_FIRST = Comparator.comparing(KubeService::creationTimestamp)
            .thenComparing(service -> service.name().namespace());

    private record RegistryService(String namespace, String name) {
        static RegistryService of(InstanceKey key) {
            return new RegistryService(key.namespace(), key.service());
        }
    }

    private record Claim(KubeService service, KubeServiceState state) {}

    private final KubeBridgeSettings settings;
    private final Map<KubeName, RegistryService> claimed = new HashMap<>();
    private final Map<RegistryService, Map<KubeName, Claim>> claims = new HashMap<>();
    private final Map<RegistryService, String> owners = new HashMap<>();
    private final Set<RegistryService> toCheck = new HashSet<>();

    RegistryServiceOwners(KubeBridgeSettings settings) {
        this.settings = settings;
    }

    /** Records the latest state of a Service. */
    void serviceChanged(KubeName name, KubeServiceState state) {
        RegistryService previous = claimed.remove(name);
        if (previous != null) {
            claimsOf(previous).remove(name);
            toCheck.add(previous);
        }
        KubeService service = state.service();
        if (service != null && service.imported()) {
            RegistryService target = targetOf(service);
            claimed.put(name, target);
            claimsOf(target).put(name, new Claim(service, state));
            toCheck.add(target);
        }
    }

    /** Records that an imported instance has changed. It may have been the last one of an owner. */
    void copyChanged(InstanceKey key) {
        if (claims.containsKey(RegistryService.of(key))) {
            toCheck.add(RegistryService.of(key));
        }
    }

    void checkAll() {
        toCheck.addAll(claims.keySet());
    }

    /**
     * Assigns the registry services whose owner has no Service, and returns the Services whose registry service has a new owner.
     *
     * @param copies returns all imported instances; called at most once, and only if an owner is missing
     */
    Map<KubeName, KubeServiceState> assign(Supplier<Collection<InstanceKey>> copies) {
        Map<RegistryService, Set<String>> holders = new HashMap<>();
        for (RegistryService target : toCheck) {
            String owner = owners.get(target);
            Set<KubeName> names = claimsOf(target).keySet();
            if (names.isEmpty()) {
                claims.remove(target);
                owners.remove(target);
            } else if (names.stream().noneMatch(name -> name.namespace().equals(owner))) {
                holders.put(target, new TreeSet<>());
            }
        }
        toCheck.clear();
        if (!holders.isEmpty()) {
            for (InstanceKey key : copies.get()) {
                Set<String> namespaces = holders.get(RegistryService.of(key));
                if (namespaces != null) {
                    namespaces.add(ImportedInstanceMapper.kubeNamespace(key));
                }
            }
        }
        Map<KubeName, KubeServiceState> affected = new HashMap<>();
        holders.forEach((target, namespaces) -> {
            String owner = choose(claimsOf(target).values(), namespaces, owners.get(target));
            if (!owner.equals(owners.put(target, owner))) {
                claimsOf(target).forEach((name, claim) -> affected.put(name, claim.state()));
            }
        });
        return affected;
    }

    /** Returns the Kubernetes namespace that owns the registry service of a Service, or empty if it is not assigned yet. */
    Optional<String> findOwner(KubeService service) {
        return Optional.ofNullable(owners.get(targetOf(service)));
    }

    private static String choose(Collection<Claim> claims, Set<String> holders, @Nullable String previous) {
        if (previous != null && holders.contains(previous)) {
            return previous;
        }
        return claims.stream()
                .map(Claim::service)
                .filter(service ->
                        holders.isEmpty() || holders.contains(service.name().namespace()))
                .min(Comparator.comparing((KubeService service) -> !holders.isEmpty() && service.merges())
                        .thenComparing(OLDEST_FIRST))
                .map(service -> service.name().namespace())
                .orElseGet(() -> holders.iterator().next()); // its Service is deleted, or has not been read
    }

    private Map<KubeName, Claim> claimsOf(RegistryService target) {
        return claims.computeIfAbsent(target, any -> new HashMap<>());
    }

    private RegistryService targetOf(KubeService service) {
        return new RegistryService(settings.registryNamespace(service.name().namespace()), service.registryService());
    }
}
