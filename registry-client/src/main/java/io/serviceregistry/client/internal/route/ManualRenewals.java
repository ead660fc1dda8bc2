package io.serviceregistry.client.internal.route;

import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.Renewals;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.model.ClientResponseMapper;
import io.serviceregistry.proto.v1.RenewRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Sends the renewals that the application requests by lease id. A renewal names no namespace and is never redirected, so this class
 * remembers which leases came from a home cluster. Thread-safe.
 */
public final class ManualRenewals {

    /** Maximum number of remembered leases. The least recently renewed is forgotten, and its next renewal reports it as unknown. */
    private static final int MAX_LEASES = 100_000;

    private final HomeRouter router;
    private final Collection<AutoRenewedRegistration> registrations;
    private final Map<Long, String> namespaceByLease = new LinkedHashMap<>(16, 0.75f, true); // guarded by this

    /** Creates the sender. {@code registrations} is the client's live collection, whose leases the application may renew too. */
    public ManualRenewals(HomeRouter router, Collection<AutoRenewedRegistration> registrations) {
        this.router = router;
        this.registrations = registrations;
    }

    public void onGranted(String namespace, long leaseId) {
        if (router.hasHome(namespace)) {
            synchronized (this) {
                namespaceByLease.put(leaseId, namespace);
                if (namespaceByLease.size() > MAX_LEASES) {
                    namespaceByLease.remove(namespaceByLease.keySet().iterator().next());
                }
            }
        }
    }

    /** Renews leases of one namespace, whichever client they were granted to. Only an unknown lease causes a search for the home. */
    public CompletableFuture<Renewals> renew(String namespace, List<Long> leaseIds) {
        boolean homeKnown = router.hasHome(namespace);
        CompletableFuture<Renewals> sent = router.call(namespace, calls -> send(calls, leaseIds));
        return sent.thenCompose(renewals -> homeKnown || !renewals.outcomes().containsValue(RenewalStatus.UNKNOWN)
                ? sent
                : router.discoverHome(namespace)
                        .thenCompose(unused -> router.hasHome(namespace)
                                ? router.call(namespace, calls -> send(calls, leaseIds))
                                : sent));
    }

    /** Renews each lease in the home that granted it to this client, or else in the first cluster. */
    public CompletableFuture<Renewals> renew(List<Long> leaseIds) {
        ClusterConnection first = router.connections().first();
        if (!router.hasHomes() || leaseIds.isEmpty()) {
            return send(first.calls(), leaseIds);
        }
        registrations.forEach(
                registration -> onGranted(registration.spec().key().namespace(), registration.leaseId()));
        Map<ClusterConnection, List<Long>> byCluster = leaseIds.stream()
                .collect(Collectors.groupingBy(
                        id -> findNamespace(id).map(router::homeOf).orElse(first),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<CompletableFuture<Renewals>> parts = new ArrayList<>();
        byCluster.forEach((cluster, ids) -> parts.add(send(cluster.calls(), ids)));
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    Map<Long, RenewalStatus> outcomes = new LinkedHashMap<>();
                    leaseIds.forEach(
                            id -> outcomes.put(id, RenewalStatus.UNRECOGNIZED)); // establishes the request order
                    parts.forEach(part -> outcomes.putAll(part.join().outcomes()));
                    return new Renewals(parts.get(0).join().header(), outcomes);
                });
    }

    private synchronized Optional<String> findNamespace(long leaseId) {
        return Optional.ofNullable(namespaceByLease.get(leaseId));
    }

    private static CompletableFuture<Renewals> send(RegistryRpcs calls, List<Long> leaseIds) {
        return calls.renew(RenewRequest.newBuilder().addAllLeaseIds(leaseIds).build())
                .thenApply(ClientResponseMapper::renewals);
    }
}
