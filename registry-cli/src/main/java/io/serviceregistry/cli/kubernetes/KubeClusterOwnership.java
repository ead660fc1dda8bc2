package io.serviceregistry.cli.kubernetes;

import io.netty.util.NetUtil;
import io.serviceregistry.cli.kubernetes.api.KubeApiClient;
import io.serviceregistry.cli.kubernetes.api.KubeResource;
import io.serviceregistry.cli.kubernetes.api.KubeStatusException;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSlice;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.PermissionDeniedException;
import io.serviceregistry.client.RegisterCondition;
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
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ties a value of {@code --cluster} to one Kubernetes cluster. Otherwise the bridge of a second cluster with the same name would
 * deregister all pods of the first. Blocking.
 *
 * @param takeOver the id of a cluster that this one may replace, or empty. Unlike a flag, it is harmless if it stays in a manifest
 * @param timeout the time to wait for the imported instances of one registry namespace
 */
public record KubeClusterOwnership(
        RegistryClient registry, KubeBridgeSettings settings, String takeOver, Duration timeout) {
    private static final Duration EXPIRY_POLL_INTERVAL = Duration.ofMillis(200);

    /** Thrown if only the imported pods can identify the owner, and a namespace that may have them cannot be read. */
    static final class UndecidedOwnerException extends IOException {
        private static final long serialVersionUID = 1L;

        UndecidedOwnerException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * The state of the bridge's own instance.
     *
     * @param unchanged fails if another bridge has registered since
     * @param remainingLease the longest time until the lease expires unless it is renewed; zero if there is no such lease
     */
    private record Owner(KubeClusterIdentity identity, RegisterCondition unchanged, Duration remainingLease) {
        static Owner unknown(RegisterCondition unchanged) {
            return new Owner(KubeClusterIdentity.fromMetadata(Map.of()), unchanged, Duration.ZERO);
        }
    }

    private record Location(String instanceId, String host) {
        Location {
            host = CidrBlock.findAddress(host).map(NetUtil::toAddressString).orElse(host);
        }
    }

    /**
     * Checks that the imported instances may be purged. If Kubernetes cannot be read, as after the deletion of a cluster, the owner's bridge
     * must have stopped.
     *
     * @param api null if the command names no cluster
     * @throws CliException if the name belongs to another cluster
     */
    public void checkPurge(@Nullable KubeApiClient api, CliClock clock, Consumer<String> log)
            throws InterruptedException {
        Owner owner = readOwner();
        if (owner.identity().id().equals(takeOver)) {
            return;
        }
        if (api != null) {
            try {
                var unused = check(api, owner.identity());
                return;
            } catch (IOException e) {
                log.accept("Cannot identify the Kubernetes cluster: " + e.getMessage());
            }
        }
        if (owner.remainingLease().isZero()) {
            return;
        }
        log.accept("Waiting for the lease of the bridge to expire");
        long deadlineNanos =
                clock.monotonicNanos() + owner.remainingLease().plus(timeout).toNanos();
        while (!readOwner().remainingLease().isZero()) {
            if (clock.monotonicNanos() - deadlineNanos >= 0) {
                throw nameTaken("a bridge that is still running. If it is yours, stop it first", owner.identity());
            }
            clock.sleep(EXPIRY_POLL_INTERVAL);
        }
    }

    /**
     * Registers the bridge's own instance with the identity of this cluster, and returns it. Of concurrent claims, only one succeeds.
     *
     * @throws CliException if the name belongs to another cluster
     * @throws IOException if too little could be read to decide, or the write failed; the claim can be repeated
     */
    InstanceSpec claim(KubeApiClient api, InstanceSpec own) throws IOException {
        try {
            Owner owner = readOwner();
            InstanceSpec claimed = own.withMetadata(check(api, owner.identity()).toMetadata());
            try {
                var unused = registry.register(claimed, owner.unchanged());
            } catch (PermissionDeniedException ignored) {
                // The permission is optional. The bridge logs that it is missing.
            }
            return claimed;
        } catch (InvalidFieldException e) {
            throw e;
        } catch (RegistryException e) {
            throw new IOException(
                    "cannot claim --cluster " + settings.cluster() + " in the registry: " + e.getMessage(), e);
        }
    }

    /** Reads the identity of this cluster, and reports each namespace that cannot be read. Throws if none can. */
    KubeClusterIdentity readIdentity(KubeApiClient api, Consumer<IOException> unread) throws IOException {
        List<KubeService> services = list(api, KubeResource.SERVICES, KubeService.class, unread);
        try {
            return KubeClusterIdentity.of(api.namespaceUid("kube-system"), services);
        } catch (KubeStatusException e) {
            if (e.code() != KubeStatusException.FORBIDDEN && e.code() != KubeStatusException.NOT_FOUND) {
                throw e;
            }
            return KubeClusterIdentity.of("", services); // the permission is optional
        }
    }

    private Owner readOwner() {
        try {
            Instance own = registry.getInstance(KubeBridge.ownKey(settings)).instance();
            return new Owner(
                    KubeClusterIdentity.fromMetadata(own.spec().metadata()),
                    RegisterCondition.previousLease(own.leaseId()),
                    own.status() == EffectiveStatus.LAPSED
                            ? Duration.ZERO
                            : Objects.requireNonNullElse(own.spec().lease().ttl(), Duration.ZERO));
        } catch (InstanceNotFoundException e) {
            return Owner.unknown(RegisterCondition.ifAbsent());
        } catch (PermissionDeniedException e) {
            // A bridge may run without permissions for its own instance. The imported instances then decide.
            return Owner.unknown(RegisterCondition.none());
        }
    }

    /** Returns the identity of this cluster if it may use the name, and otherwise throws. */
    private KubeClusterIdentity check(KubeApiClient api, KubeClusterIdentity owner) throws IOException {
        List<IOException> unread = new ArrayList<>();
        KubeClusterIdentity identity = readIdentity(api, unread::add);
        KubeClusterIdentity.Match match = identity.match(owner);
        boolean undecided = match == KubeClusterIdentity.Match.UNDECIDED;
        if (match == KubeClusterIdentity.Match.SAME
                || owner.id().equals(takeOver)
                || (undecided && importsAreFromHere(api, unread::add))) {
            return identity;
        }
        if (undecided && !unread.isEmpty()) {
            throw new UndecidedOwnerException(unread.get(0));
        }
        throw nameTaken(
                "another Kubernetes cluster" + (undecided ? ": none of its imported pods runs here" : "")
                        + ". Choose another name",
                owner);
    }

    private CliException nameTaken(String holder, KubeClusterIdentity owner) {
        return new CliException(
                CliExitCode.FENCED,
                "CLUSTER_NAME_TAKEN",
                "--cluster " + settings.cluster() + " belongs to " + holder
                        + ". To deregister that cluster's pods anyway, pass --take-over=" + owner.id());
    }

    /**
     * Returns true if this cluster has one of the imported pods at the same address, or if nothing is imported. An endpoint that is not a
     * pod, such as a database, can be listed in several clusters, so it counts only if no pod is imported.
     */
    private boolean importsAreFromHere(KubeApiClient api, Consumer<IOException> unread) throws IOException {
        List<IOException> denied = new ArrayList<>();
        Set<Location> imported = importedLocations(denied::add);
        denied.forEach(unread);
        if (imported.isEmpty()) {
            return denied.isEmpty();
        }
        if (!denied.isEmpty() || imported.stream().anyMatch(KubeClusterOwnership::isPod)) {
            imported.removeIf(location -> !isPod(location));
        }
        Set<Location> here = new HashSet<>();
        for (KubeEndpointSlice slice : list(api, KubeResource.ENDPOINT_SLICES, KubeEndpointSlice.class, unread)) {
            String namespace = slice.name().namespace();
            slice.endpoints()
                    .forEach((id, endpoints) -> endpoints.forEach(
                            each -> here.add(new Location(settings.instanceId(namespace, id), each.address()))));
        }
        return !Collections.disjoint(imported, here);
    }

    private Set<Location> importedLocations(Consumer<IOException> denied) {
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
            } catch (PermissionDeniedException e) {
                denied.accept(new IOException("cannot read the registry: " + e.getMessage(), e));
            }
        }
        return locations;
    }

    private static boolean isPod(Location location) {
        return !location.instanceId().endsWith('/' + location.host());
    }

    private <T> List<T> list(KubeApiClient api, KubeResource resource, Class<T> type, Consumer<IOException> unread)
            throws IOException {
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
