package io.serviceregistry.cli.apply;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.DrainPage;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.GrantPage;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.NamespacePage;
import io.serviceregistry.client.NamespacesQuery;
import io.serviceregistry.client.OverridesQuery;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.TrafficShiftPage;
import io.serviceregistry.client.UsagePage;
import io.serviceregistry.client.Verb;
import io.serviceregistry.client.kv.KeyStoreDescription;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads resources from the cluster. All reads are linearizable. */
public final class LiveResourceReader {

    private static final int PAGE_SIZE = 1_000;
    private static final int QUOTA_LEVEL = 12;

    private final RegistryClient client;
    private final OwnPermissions permissions;

    /** The token of the page that follows each principal, so that reading one grant again does not list all of them. */
    private final NavigableMap<String, String> grantPages = new TreeMap<>();

    /** The feature level of the cluster, or 0 until it is needed. */
    private int featureLevel;

    public LiveResourceReader(RegistryClient client) {
        this.client = client;
        this.permissions = new OwnPermissions(client.whoAmI());
    }

    public OwnPermissions permissions() {
        return permissions;
    }

    /** Returns the stored versions of resources. Fails if the caller may not read one of them. */
    public List<ManagedResource> current(Collection<ManagedResource> desired) {
        desired.forEach(resource -> permissions.require(resource, false));
        Set<ResourceId> ids = desired.stream().map(ManagedResource::id).collect(Collectors.toSet());
        Map<ResourceId, String> listings = new TreeMap<>();
        for (ResourceId id : ids) {
            String service = id.kind() == ResourceKind.INSTANCE ? id.name().split("/", 2)[0] : "";
            listings.merge(
                    new ResourceId(id.kind(), id.namespace(), service), id.name(), LiveResourceReader::commonFolder);
        }
        List<ManagedResource> found = new ArrayList<>();
        listings.forEach((listing, prefix) -> {
            List<ManagedResource> listed = switch (listing.kind()) {
                case QUOTA -> quotas();
                case KEY -> keys(listing.namespace(), prefix);
                case OVERRIDE -> overrides(listing.namespace());
                case WEIGHT -> weights(listing.namespace());
                case INSTANCE -> instances(listing.namespace(), listing.name());
                case GRANT -> grants();
            };
            listed.stream().filter(resource -> ids.contains(resource.id())).forEach(found::add);
        });
        return found;
    }

    /** Returns true if the cluster discards the result of a check whose timing changes. */
    public boolean restartsRetimedChecks() {
        return featureLevel() < CheckRestartGuard.RETIMING_LEVEL;
    }

    private int featureLevel() {
        if (featureLevel == 0) {
            featureLevel = client.status().featureLevel();
        }
        return featureLevel;
    }

    /** Describes the key-value store. Returns empty if it is disabled, the caller may read no key, or the node is too old. */
    public Optional<KeyStoreDescription> findKeyStore() {
        try {
            return permissions.allowsAnywhere(Verb.KV_READ) ? Optional.of(client.describeKeyStore()) : Optional.empty();
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.KV_DISABLED && e.reason() != ErrorReason.FEATURE_LEVEL_TOO_LOW) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns the readable grants that a set owns, its instances in the given namespaces, and its keys in all that can be listed. */
    public List<ManagedResource> ownedBy(ApplySet set, Collection<String> namespaces) {
        Set<String> withKeys = new TreeSet<>(namespaces);
        findKeyStore().ifPresent(store -> withKeys.addAll(store.namespaces()));
        return Stream.concat(
                        Stream.concat(
                                        withKeys.stream().map(this::readableKeys),
                                        namespaces.stream().map(this::readableInstances))
                                .flatMap(List::stream),
                        permissions.isAdmin() ? grants().stream() : Stream.<ManagedResource>empty())
                .filter(resource -> resource.isOwnedBy(set))
                .toList();
    }

    /** Returns the keys of a namespace that the caller may read, or none if the store is disabled. */
    public List<ManagedResource> readableKeys(String namespace) {
        try {
            return permissions.allowsAny(Verb.KV_READ, namespace) ? keys(namespace, "") : List.of();
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.KV_DISABLED) {
                throw e;
            }
            return List.of();
        }
    }

    public List<ManagedResource> readableInstances(String namespace) {
        if (!permissions.allowsAny(Verb.DISCOVER, namespace)) {
            return List.of();
        }
        return client.allServices(ServicesQuery.of(namespace).withPageSize(PAGE_SIZE))
                .flatMap(service -> instances(namespace, service.service()).stream())
                .toList();
    }

    public List<ManagedResource> keys(String namespace, String prefix) {
        return client.kv(namespace).list(prefix).stream()
                .<ManagedResource>map(entry -> new KeyResource(namespace, entry))
                .toList();
    }

    /** Returns the quotas of the namespaces that the caller may see. */
    public List<ManagedResource> quotas() {
        List<ManagedResource> quotas = new ArrayList<>();
        NamespacesQuery query = NamespacesQuery.all().withPageSize(PAGE_SIZE);
        do {
            UsagePage page = client.listUsage(query);
            page.namespaces().stream()
                    .map(usage -> new QuotaResource(usage.namespace(), usage.maxInstances(), usage.maxSizeBytes()))
                    .filter(quota -> !quota.fields().isEmpty())
                    .forEach(quotas::add);
            query = query.withPageToken(page.nextPageToken());
        } while (!query.pageToken().isEmpty());
        return quotas;
    }

    /** Returns the quota of a namespace, or empty if it has none that the caller may see. */
    public Optional<ManagedResource> findQuota(String namespace) {
        return featureLevel() < QUOTA_LEVEL
                ? Optional.empty()
                : find(new ResourceId(ResourceKind.QUOTA, "", namespace), quotas());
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
            GrantPage page = client.listGrants(token, ReadOptions.linearizable());
            page.grants().forEach(grant -> grants.add(new GrantResource(grant, "")));
            token = page.nextPageToken();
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

    private List<ManagedResource> instances(String namespace, String service) {
        return client.allInstances(
                        ServiceQuery.of(service).inNamespace(namespace).withFilter(InstanceFilter.ALL))
                .<ManagedResource>map(InstanceResource::of)
                .toList();
    }

    private List<ManagedResource> overrides(String namespace) {
        List<ManagedResource> overrides = new ArrayList<>();
        OverridesQuery query = OverridesQuery.all()
                .withNamespace(namespace.equals(InstanceSelection.ALL_NAMESPACES) ? "" : namespace)
                .withPageSize(PAGE_SIZE);
        do {
            DrainPage page = client.listDrains(query);
            // Time 0 makes two reads of an override equal. The cluster itself removes expired overrides.
            page.overrides().stream()
                    .filter(override -> override.selection().namespace().equals(namespace))
                    .forEach(override -> overrides.add(new OverrideResource(override, 0)));
            query = query.withPageToken(page.nextPageToken());
        } while (!query.pageToken().isEmpty());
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
        NamespacesQuery query = NamespacesQuery.all();
        try {
            do {
                NamespacePage page = client.listNamespaces(query);
                page.namespaces().forEach(summary -> namespaces.add(summary.namespace()));
                query = query.withPageToken(page.nextPageToken());
            } while (!query.pageToken().isEmpty());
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
