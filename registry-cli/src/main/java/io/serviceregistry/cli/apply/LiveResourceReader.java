package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.output.ListedOverrides;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.OverridesQuery;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServicePage;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.TrafficShiftPage;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.kv.KeyStoreDescription;
import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListGrantsResponse;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListUsageResponse;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.Verb;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads resources from the cluster. All reads are linearizable. */
public final class LiveResourceReader {

    private static final int PAGE_SIZE = 1_000;

    /** The time to transfer all instances of the largest namespace. */
    private static final Duration MAX_SNAPSHOT_DURATION = Duration.ofMinutes(2);

    private final RegistryClient client;
    private final OwnPermissions permissions;

    /** The token of the page that follows each principal, so that reading one grant again does not list all of them. */
    private final NavigableMap<String, String> grantPages = new TreeMap<>();

    public LiveResourceReader(RegistryClient client) {
        this.client = client;
        this.permissions = new OwnPermissions(AdminCalls.of(client).call(AccessServiceGrpc.getWhoAmIMethod()));
    }

    public OwnPermissions permissions() {
        return permissions;
    }

    /** Returns the stored versions of resources. Fails if the caller may not read one of them. */
    public List<ManagedResource> current(Collection<ManagedResource> desired) {
        desired.forEach(resource -> permissions.require(resource, false));
        Set<ResourceId> ids = desired.stream().map(ManagedResource::id).collect(Collectors.toSet());
        Map<ResourceId, List<String>> listings = new TreeMap<>();
        ids.forEach(id -> listings.computeIfAbsent(
                        new ResourceId(id.kind(), id.namespace(), ""), unused -> new ArrayList<>())
                .add(id.name()));
        List<ManagedResource> found = new ArrayList<>();
        listings.forEach((listing, names) -> {
            String namespace = listing.namespace();
            List<ManagedResource> listed = switch (listing.kind()) {
                case QUOTA -> quotas();
                case KEY -> keys(namespace, names.stream().reduce(names.get(0), LiveResourceReader::commonFolder));
                case OVERRIDE -> overrides(namespace);
                case WEIGHT -> weights(namespace);
                case INSTANCE ->
                    instances(
                            namespace,
                            names.stream().map(name -> name.split("/", 2)[0]).distinct());
                case GRANT -> grants();
            };
            listed.stream().filter(resource -> ids.contains(resource.id())).forEach(found::add);
        });
        return found;
    }

    /** Describes the key-value store. Returns empty if it is disabled, or if the caller may read no key. */
    public Optional<KeyStoreDescription> findKeyStore() {
        try {
            return permissions.allowsAnywhere(Verb.VERB_KV_READ)
                    ? Optional.of(client.describeKeyStore())
                    : Optional.empty();
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.KV_DISABLED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns the readable grants that a set owns, its instances in the given namespaces, and its keys in all that can be listed. */
    public List<ManagedResource> ownedBy(ApplySet set, Collection<String> namespaces) {
        Set<String> withKeys = new TreeSet<>(namespaces);
        findKeyStore().ifPresent(store -> withKeys.addAll(store.namespaces()));
        var keys =
                CompletableFuture.supplyAsync(() -> owned(set, withKeys.stream().map(this::readableKeys)));
        var instances = owned(set, namespaces.stream().map(this::readableInstances));
        return owned(set, Stream.of(BulkWrites.await(keys), instances, permissions.isAdmin() ? grants() : List.of()));
    }

    private static List<ManagedResource> owned(ApplySet set, Stream<List<ManagedResource>> listings) {
        return listings.flatMap(List::stream)
                .filter(resource -> resource.isOwnedBy(set))
                .toList();
    }

    /** Returns the keys of a namespace that the caller may read, or none if the store is disabled. */
    public List<ManagedResource> readableKeys(String namespace) {
        try {
            return permissions.allowsAny(Verb.VERB_KV_READ, namespace) ? keys(namespace, "") : List.of();
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.KV_DISABLED) {
                throw e;
            }
            return List.of();
        }
    }

    /** Returns the instances of a namespace that the caller may discover. One snapshot is cheaper than many lookups. */
    public List<ManagedResource> readableInstances(String namespace) {
        if (!permissions.allowsAny(Verb.VERB_DISCOVER, namespace)) {
            return List.of();
        }
        ServicePage first = client.listServices(ServicesQuery.of(namespace).withPageSize(BulkWrites.MAX_IN_FLIGHT));
        if (first.nextPageToken().isEmpty()) {
            return instances(namespace, first.services().stream().map(ServiceSummary::service));
        }
        try (InstanceWatch watch =
                client.watch(WatchQuery.of().inNamespace(namespace).withFilter(InstanceFilter.ALL))) {
            return watch.awaitSynced(MAX_SNAPSHOT_DURATION).all().stream()
                    .<ManagedResource>map(InstanceResource::of)
                    .toList();
        }
    }

    /** Returns the instances that the caller may discover in the services that match a name, which may end in {@code *}. */
    public List<ManagedResource> readableInstances(String namespace, String pattern) {
        if (pattern.equals("*")) {
            return readableInstances(namespace);
        }
        if (pattern.endsWith("*") && permissions.allowsAny(Verb.VERB_DISCOVER, namespace)) {
            return instances(
                    namespace,
                    client.allServices(ServicesQuery.of(namespace).withPageSize(PAGE_SIZE))
                            .map(ServiceSummary::service)
                            .filter(service -> AccessSyntax.matches(pattern, service)));
        }
        try {
            return permissions.allows(Rules.of(Set.of(Verb.VERB_DISCOVER), namespace, pattern))
                    ? instances(namespace, Stream.of(pattern))
                    : List.of();
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.INVALID_FIELD) {
                throw e;
            }
            return List.of(); // no service can have this name
        }
    }

    public List<ManagedResource> keys(String namespace, String prefix) {
        return client.kv(namespace).list(prefix).stream()
                .<ManagedResource>map(entry -> new KeyResource(namespace, entry))
                .toList();
    }

    /** Returns the quotas of the namespaces that the caller may see. */
    public List<ManagedResource> quotas() {
        List<ManagedResource> quotas = new ArrayList<>();
        var request = ListUsageRequest.newBuilder().setPageSize(PAGE_SIZE);
        do {
            ListUsageResponse page = AdminCalls.of(client).call(QuotaServiceGrpc.getListUsageMethod(), request.build());
            page.getNamespacesList().stream()
                    .map(usage ->
                            new QuotaResource(usage.getNamespace(), usage.getMaxInstances(), usage.getMaxSizeBytes()))
                    .filter(quota -> !quota.fields().isEmpty())
                    .forEach(quotas::add);
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return quotas;
    }

    /** Returns the quota of a namespace, or empty if it has none that the caller may see. */
    public Optional<ManagedResource> findQuota(String namespace) {
        return find(new ResourceId(ResourceKind.QUOTA, "", namespace), quotas());
    }

    public List<ManagedResource> grants() {
        return grants("", last -> true);
    }

    Optional<ManagedResource> findGrant(ResourceId id) {
        Map.Entry<String, String> page = grantPages.lowerEntry(id.name());
        return find(id, grants(page == null ? "" : page.getValue(), last -> last.compareTo(id.name()) < 0));
    }

    Optional<ManagedResource> findOverride(ResourceId id) {
        return find(id, id.kind() == ResourceKind.WEIGHT ? weights(id.namespace()) : overrides(id.namespace()));
    }

    private static Optional<ManagedResource> find(ResourceId id, List<ManagedResource> resources) {
        return resources.stream().filter(resource -> resource.id().equals(id)).findFirst();
    }

    private List<ManagedResource> grants(String firstPage, Predicate<String> continuesAfter) {
        List<ManagedResource> grants = new ArrayList<>();
        String token = firstPage;
        while (true) {
            ListGrantsResponse page = AdminCalls.of(client)
                    .call(
                            AccessServiceGrpc.getListGrantsMethod(),
                            ListGrantsRequest.newBuilder().setPageToken(token).build());
            // A use of a token is no change of its grant.
            page.getGrantsList()
                    .forEach(grant -> grants.add(
                            new GrantResource(grant.toBuilder().clearSecrets().build(), "")));
            token = page.getNextPageToken();
            if (token.isEmpty()) {
                return grants;
            }
            String last = grants.get(grants.size() - 1).id().name();
            grantPages.put(last, token);
            if (!continuesAfter.test(last)) {
                return grants;
            }
        }
    }

    /** Looks up services concurrently. */
    private List<ManagedResource> instances(String namespace, Stream<String> services) {
        List<ServiceQuery> queries = services.map(service -> ServiceQuery.of(service)
                        .inNamespace(namespace)
                        .withFilter(InstanceFilter.ALL)
                        .withLimit(PAGE_SIZE))
                .toList();
        List<Instance> found = new ArrayList<>();
        for (int start = 0; start < queries.size(); start += BulkWrites.MAX_IN_FLIGHT) {
            List<ServiceQuery> window =
                    queries.subList(start, Math.min(start + BulkWrites.MAX_IN_FLIGHT, queries.size()));
            List<CompletableFuture<ServiceInstances>> firstPages =
                    window.stream().map(client.async()::discover).toList();
            for (int i = 0; i < window.size(); i++) {
                ServiceInstances page = BulkWrites.await(firstPages.get(i));
                found.addAll(page.instances());
                if (!page.nextPageToken().isEmpty()) {
                    client.allInstances(window.get(i).withPageToken(page.nextPageToken()))
                            .forEach(found::add);
                }
            }
        }
        return found.stream().<ManagedResource>map(InstanceResource::of).toList();
    }

    private List<ManagedResource> overrides(String namespace) {
        List<ManagedResource> overrides = new ArrayList<>();
        String listed = namespace.equals(InstanceSelection.ALL_NAMESPACES) ? "" : namespace;
        var request = ListOverridesRequest.newBuilder().setNamespace(listed).setPageSize(PAGE_SIZE);
        do {
            ListOverridesResponse page = AdminCalls.of(client)
                    .inHomeOf(listed)
                    .call(AdminServiceGrpc.getListOverridesMethod(), request.build());
            ListedOverrides.of(page).stream()
                    .map(OverrideResource::of)
                    .filter(override -> override.id().namespace().equals(namespace))
                    .forEach(overrides::add);
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return overrides;
    }

    private List<ManagedResource> weights(String namespace) {
        List<ManagedResource> weights = new ArrayList<>();
        OverridesQuery query = OverridesQuery.all().withNamespace(namespace).withPageSize(PAGE_SIZE);
        do {
            TrafficShiftPage page = client.listTrafficShifts(query);
            page.overrides()
                    .forEach(entry -> weights.add(new WeightResource(entry.override(), entry.sharePercent(), 0)));
            query = query.withPageToken(page.nextPageToken());
        } while (!query.pageToken().isEmpty());
        return weights;
    }

    /** Returns the namespaces with instances that the caller may discover. */
    public List<String> catalogNamespaces() {
        List<String> namespaces = new ArrayList<>();
        var request = ListNamespacesRequest.newBuilder().setPageSize(PAGE_SIZE);
        try {
            do {
                ListNamespacesResponse page =
                        AdminCalls.of(client).call(DiscoveryServiceGrpc.getListNamespacesMethod(), request.build());
                page.getNamespacesList().stream()
                        .filter(summary -> summary.getTotal() > 0)
                        .forEach(summary -> namespaces.add(summary.getNamespace()));
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
            return namespaces;
        } catch (AccessRefusedException e) {
            return List.of(); // the caller manages only keys or grants
        }
    }

    /** Returns the common prefix of two keys, up to and including its last slash. */
    private static String commonFolder(String first, String second) {
        int common = Arrays.mismatch(first.toCharArray(), second.toCharArray());
        return common < 0 ? first : first.substring(0, first.lastIndexOf('/', common - 1) + 1);
    }
}
