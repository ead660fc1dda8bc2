package io.serviceregistry.cli.kubernetes;

import io.netty.util.NetUtil;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.grpc.EndpointUri;
import io.serviceregistry.internal.CidrBlock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Ties a value of {@code --cluster} to one Kubernetes cluster. Otherwise the bridge of a second cluster with the same name would
 * deregister all pods of the first. Blocking, and writes nothing.
 *
 * @param takeOver the id of a cluster that this one may replace, or empty. Unlike a flag, it is harmless if it stays in a manifest
 * @param timeout the time to wait for the imported instances of one registry namespace
 */
public record KubeClusterOwnership(
        RegistryClient registry, KubeApiClient api, KubeBridgeSettings settings, String takeOver, Duration timeout) {
    /** The result of a passed check. {@code first} is true if no bridge is registered under the name. */
    record Claim(KubeClusterIdentity identity, boolean first) {}

    private record Location(String instanceId, String host) {
        Location {
            host = CidrBlock.findAddress(host).map(NetUtil::toAddressString).orElse(host);
        }
    }

    /**
     * Checks that this cluster may use the name.
     *
     * @throws CliException if the name belongs to another cluster
     * @throws IOException if too little could be read to decide; the check can be repeated
     */
    Claim check() throws IOException {
        try {
            return compareWithOwner();
        } catch (RegistryException e) {
            throw new IOException("cannot read the registry: " + e.getMessage(), e);
        }
    }

    /** Reads the identity of this cluster, and reports each namespace that cannot be read. Throws if none can. */
    KubeClusterIdentity readIdentity(Consumer<IOException> unread) throws IOException {
        List<KubeService> services = list(KubeResource.SERVICES, KubeService.class, unread);
        try {
            return KubeClusterIdentity.of(api.namespaceUid("kube-system"), services);
        } catch (IOException e) {
            return KubeClusterIdentity.of("", services); // the permission is optional
        }
    }

    private Claim compareWithOwner() throws IOException {
        List<IOException> unread = new ArrayList<>();
        KubeClusterIdentity identity = readIdentity(unread::add);
        Map<String, String> stored = Map.of();
        boolean first = false;
        try {
            stored = registry.getInstance(KubeBridge.ownKey(settings))
                    .instance()
                    .spec()
                    .metadata();
        } catch (InstanceNotFoundException e) {
            first = true;
        } catch (AccessRefusedException ignored) {
            // A bridge may run without permissions for its own instance. The imported instances then decide.
        }
        KubeClusterIdentity owner = KubeClusterIdentity.fromMetadata(stored);
        KubeClusterIdentity.Match match = identity.match(owner);
        boolean undecided = match == KubeClusterIdentity.Match.UNDECIDED;
        if (match == KubeClusterIdentity.Match.SAME
                || owner.id().equals(takeOver)
                || (undecided && importsAreFromHere(unread::add))) {
            return new Claim(identity, first);
        }
        if (undecided && !unread.isEmpty()) {
            throw unread.get(0);
        }
        throw new CliException(
                CliExitCode.FENCED,
                "CLUSTER_NAME_TAKEN",
                "--cluster " + settings.cluster() + " belongs to another Kubernetes cluster"
                        + (undecided ? ": none of its imported pods runs here" : "")
                        + ". Choose another name, without --purge. To replace that cluster and deregister its pods,"
                        + " pass --take-over=" + owner.id());
    }

    /**
     * Returns true if this cluster has one of the imported pods at the same address, or if nothing is imported. An endpoint that is not a
     * pod, such as a database, can be listed in several clusters, so it counts only if no pod is imported.
     */
    private boolean importsAreFromHere(Consumer<IOException> unread) throws IOException {
        Set<Location> imported = importedLocations();
        if (imported.isEmpty()) {
            return true;
        }
        if (imported.stream().anyMatch(KubeClusterOwnership::isPod)) {
            imported.removeIf(location -> !isPod(location));
        }
        Set<Location> here = new HashSet<>();
        for (KubeEndpointSlice slice : list(KubeResource.ENDPOINT_SLICES, KubeEndpointSlice.class, unread)) {
            String namespace = slice.name().namespace();
            slice.endpoints()
                    .forEach((id, endpoints) -> endpoints.forEach(
                            each -> here.add(new Location(settings.instanceId(namespace, id), each.address()))));
        }
        return !Collections.disjoint(imported, here);
    }

    private Set<Location> importedLocations() {
        Set<Location> locations = new HashSet<>();
        for (String namespace : settings.registryNamespaces()) {
            try (InstanceWatch watch = registry.watch(settings.watchQuery(namespace, true))) {
                for (Instance instance : watch.awaitSynced(timeout).all()) {
                    String host = instance.primaryEndpoint()
                            .flatMap(endpoint -> EndpointUri.read(endpoint.uri()))
                            .map(EndpointUri::host)
                            .orElse("");
                    locations.add(new Location(instance.key().instanceId(), host));
                }
            }
        }
        return locations;
    }

    private static boolean isPod(Location location) {
        return !location.instanceId().endsWith('/' + location.host());
    }

    private <T> List<T> list(KubeResource resource, Class<T> type, Consumer<IOException> unread) throws IOException {
        List<T> objects = new ArrayList<>();
        List<IOException> failures = new ArrayList<>();
        for (String namespace : settings.kubeNamespaces()) {
            try {
                api.list(resource, namespace, "", unnamed -> {})
                        .objects()
                        .forEach(each -> objects.add(type.cast(each)));
            } catch (IOException e) {
                failures.add(new IOException(resource.describeReadFailure(namespace, e), e));
            }
        }
        if (failures.size() == settings.kubeNamespaces().size()) {
            throw failures.get(0);
        }
        failures.forEach(unread);
        return objects;
    }
}
