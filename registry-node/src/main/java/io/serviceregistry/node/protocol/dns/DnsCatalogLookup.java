package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogOrigin;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.PerClusterState;
import io.serviceregistry.node.protocol.dns.wire.DnsDomain;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsName;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseCode;
import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Looks up the records of a DNS name in the catalog, subject to admission control. Records in the local view are returned immediately,
 * however stale. NXDOMAIN requires a linearizable read, because resolvers cache it and proxies act on it, whereas SERVFAIL makes both try
 * the next node. A mirror of a remote cluster gives NXDOMAIN only while it is fresh.
 *
 * <p>A {@linkplain ParsedDnsName#foreign foreign} name is the exception, because musl ends its search after any error other than NXDOMAIN.
 * A lost quorum or a missing permission would then keep it from resolving any name, also outside the registry. Such a name is confirmed
 * if possible, and otherwise gets NXDOMAIN from the local view, unless that has a service to which it may refer.
 *
 * <p>Confined to the DNS thread, where its futures complete.
 */
final class DnsCatalogLookup {
    /** Maximum number of queries that wait for a linearizable read. Beyond it, names that are not in the local view get SERVFAIL. */
    static final int MAX_WAITING = 2_000;

    /** Timeout of a lookup. Resolvers retry after a second or more. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Age above which the local view counts as stale. A node normally confirms its view with the leader every second. */
    private static final long STALE_MILLIS = 5_000;

    /**
     * The result of a DNS lookup.
     *
     * @param logIndex the log index of the view that was read
     * @param cluster the cluster that TXT records name, or empty for an ordinary name of the local cluster
     * @param ageMillis the age of the view that was read, if it is known
     */
    record LookupResult(
            DnsResponseCode code,
            DnsRecordSet records,
            long logIndex,
            boolean stale,
            String cluster,
            OptionalLong ageMillis) {
        static LookupResult error(DnsResponseCode code) {
            return new LookupResult(code, DnsRecordSet.NONE, 0, false, "", OptionalLong.empty());
        }

        static LookupResult of(Optional<DnsRecordSet> records, AuthorizedReadView from, String cluster) {
            return new LookupResult(
                    records.isPresent() ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN,
                    records.orElse(DnsRecordSet.NONE),
                    from.state().logIndex(),
                    isStale(from),
                    records.isPresent() ? cluster : "",
                    from.isAgeUnknown() ? OptionalLong.empty() : from.ageMillis());
        }

        /** Returns the texts of the TXT records that give the cluster and the age of the records. */
        List<String> originTexts() {
            String age = ageMillis.isPresent() ? Long.toString(ageMillis.getAsLong()) : "unknown";
            return cluster.isEmpty() ? List.of() : List.of("cluster=" + cluster, "age-millis=" + age, "stale=" + stale);
        }
    }

    /** The catalog of one cluster, with its caches. */
    private record ClusterRecords(CatalogReadSource catalog, ServiceRecordCache services, ConsulNodeRecords nodes) {}

    private final DnsConfig config;
    private final DnsCatalogs catalogs;
    private final PerClusterState<ClusterRecords> clusters;
    private final RequiredPermission configuredNeed;
    private final ConsulServerRecords servers;
    private final Executor thread;
    private int waiting;

    DnsCatalogLookup(
            DnsConfig config,
            DnsZone zone,
            DnsCatalogs catalogs,
            Supplier<List<ClusterMember>> members,
            Executor thread,
            Executor background) {
        String namespace = config.protocol().namespace();
        BiFunction<CatalogReadSource, UnaryOperator<DnsHost>, ClusterRecords> create =
                (catalog, hostNames) -> new ClusterRecords(
                        catalog,
                        new ServiceRecordCache(config, hostNames),
                        new ConsulNodeRecords(catalog, namespace, hostNames, thread, background));
        this.config = config;
        this.catalogs = catalogs;
        this.clusters = new PerClusterState<>(
                catalogs.federation(),
                namespace,
                catalogs.local(),
                create.apply(catalogs.local(), host -> host),
                (remote, mirror) -> create.apply(mirror, host -> zone.fromRemote(host, remote)));
        this.configuredNeed = RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceOrNodeIn(namespace));
        this.servers = new ConsulServerRecords(config, members);
        this.thread = thread;
    }

    static ApiCaller callerAt(InetAddress sender) {
        return new ApiCaller(
                ConsumerProtocol.DNS_ADDRESS_PREFIX + sender.getHostAddress(),
                TIMEOUT,
                RequestCredentials.NONE,
                ConsumerProtocol.DNS);
    }

    /** Looks up a name in a domain. The future fails if admission control rejects the query or the read fails. */
    CompletableFuture<LookupResult> find(ApiCaller caller, DnsDomain domain, DnsName name) {
        return find(
                caller,
                domain.parse(
                        name,
                        (namespace, label) -> label.equals(catalogs.clusterId())
                                || remotes(
                                                namespace.isEmpty()
                                                        ? config.protocol().namespace()
                                                        : namespace)
                                        .contains(label)));
    }

    /** Looks up a parsed name. The future fails if admission control rejects the query or the read fails. */
    CompletableFuture<LookupResult> find(ApiCaller caller, ParsedDnsName subject) {
        return switch (subject.scope()) {
            case ONE_CLUSTER -> findInCluster(caller, subject);
            case FAILOVER -> findWithFailover(caller, subject);
            // This node has no data about an unknown datacenter, so it must not return NXDOMAIN for its names.
            case LOCAL_OR_UNKNOWN ->
                findInCluster(caller, subject)
                        .thenApply(result -> result.code() == DnsResponseCode.NOERROR
                                ? result
                                : LookupResult.error(DnsResponseCode.SERVFAIL));
        };
    }

    private CompletableFuture<LookupResult> findWithFailover(ApiCaller caller, ParsedDnsName subject) {
        return onThread(() -> catalogs.federation().candidates(caller, namespace(subject), need(subject)))
                .thenCompose(candidates -> {
                    FailoverCandidates.Group chosen = candidates.choose(
                            from -> findService(from, subject)
                                    .map(found -> List.of(found.representative()))
                                    .orElse(List.of()),
                            1);
                    AuthorizedReadView from = chosen.from();
                    if (chosen.healthy().isEmpty()) {
                        boolean conclusive = areAllMirrorsFresh(candidates, subject)
                                || candidates.views().stream().allMatch(view -> isForeign(view, subject));
                        return findInCluster(caller, subject)
                                .thenApply(result -> conclusive ? result : withoutNxdomain(result));
                    }
                    boolean local = from.origin().isLocal();
                    return CompletableFuture.completedFuture(LookupResult.of(
                            findService(from, subject).map(ServiceRecordSet.Selection::records),
                            from,
                            local ? config.datacenter() : from.origin().remoteName()));
                });
    }

    /** Returns false if a remote cluster may have instances that the candidates lack, because its mirror is stale or not synchronized. */
    private boolean areAllMirrorsFresh(FailoverCandidates candidates, ParsedDnsName subject) {
        return candidates.views().stream()
                .map(AuthorizedReadView::origin)
                .filter(origin -> !origin.stale())
                .map(CatalogOrigin::remoteName)
                .toList()
                .containsAll(remotes(namespace(subject)));
    }

    private CompletableFuture<LookupResult> findInCluster(ApiCaller caller, ParsedDnsName subject) {
        return view(caller, subject, ReadConsistencyParameters.LOCAL).thenCompose(from -> {
            LookupResult result = findIn(from, subject);
            if (result.code() != DnsResponseCode.NXDOMAIN || !subject.dependsOnCatalog()) {
                return CompletableFuture.completedFuture(result);
            }
            if (waiting < MAX_WAITING) {
                return confirmAbsence(caller, subject, from);
            }
            return CompletableFuture.completedFuture(
                    subject.isService() && isForeign(from, subject) ? result : withoutNxdomain(result));
        });
    }

    private CompletableFuture<LookupResult> confirmAbsence(
            ApiCaller caller, ParsedDnsName subject, AuthorizedReadView localView) {
        waiting++;
        boolean foreign = isForeign(localView, subject);
        // An unknown address never gets NXDOMAIN, so it needs only an index that has caught up with the local view.
        return (isStale(localView) || !localView.origin().isLocal() || subject.kind() == ParsedDnsName.Kind.REVERSE
                        ? CompletableFuture.completedFuture(localView)
                        : view(caller, subject, ReadConsistencyParameters.LINEARIZABLE))
                .exceptionallyCompose(failure -> foreign
                        ? CompletableFuture.completedFuture(localView)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(from -> subject.needsNodeIndex()
                        ? clusters.of(from, namespace(subject))
                                .nodes()
                                .catchUp(from)
                                .thenApply(done -> findIn(from, subject))
                        : CompletableFuture.completedFuture(findIn(from, subject)))
                .thenApply(found -> found.stale() && !foreign ? withoutNxdomain(found) : found)
                .whenCompleteAsync((found, failure) -> waiting--, thread);
    }

    private boolean isForeign(AuthorizedReadView from, ParsedDnsName subject) {
        return subject.foreign()
                && !(subject.isService()
                        && clusters.of(from, namespace(subject)).services().hasService(from, subject));
    }

    private static LookupResult withoutNxdomain(LookupResult result) {
        return result.code() == DnsResponseCode.NXDOMAIN ? LookupResult.error(DnsResponseCode.SERVFAIL) : result;
    }

    private CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, ParsedDnsName subject, ReadConsistencyParameters read) {
        return onThread(() ->
                clusters.get(subject.cluster(), namespace(subject)).catalog().view(caller, read, need(subject)));
    }

    /** Starts a read, and returns a future that completes on the DNS thread. An exception fails the future. */
    private <T> CompletableFuture<T> onThread(Supplier<CompletableFuture<T>> read) {
        try {
            CompletableFuture<T> result = read.get();
            return result.isDone() ? result : result.whenCompleteAsync((found, failure) -> {}, thread);
        } catch (RuntimeException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private LookupResult findIn(AuthorizedReadView from, ParsedDnsName subject) {
        ClusterRecords cluster = clusters.of(from, namespace(subject));
        Optional<DnsRecordSet> records = switch (subject.kind()) {
            case APEX, BRANCH -> Optional.of(DnsRecordSet.NONE);
            case SERVICE, TAG_AND_SERVICE ->
                cluster.services()
                        .find(from, subject)
                        .map(ServiceRecordSet.Selection::records)
                        .or(() -> servers.find(from, subject));
            case NODE -> servers.find(from, subject).or(() -> cluster.nodes().find(from, subject.name()));
            case REVERSE -> servers.find(from, subject).or(() -> cluster.nodes().findName(from, subject.name()));
            case ADDRESS -> DnsHost.ofHex(subject.name()).map(DnsRecordSet::of);
            case NOTHING -> Optional.empty();
        };
        if (records.isEmpty()
                && subject.isService()
                && !subject.foreign()
                && cluster.services().isHidden(from, subject)) {
            return LookupResult.error(DnsResponseCode.REFUSED);
        }
        return LookupResult.of(
                records, from, subject.dependsOnCatalog() ? from.origin().remoteName() : "");
    }

    private Optional<ServiceRecordSet.Selection> findService(AuthorizedReadView from, ParsedDnsName subject) {
        return clusters.of(from, namespace(subject)).services().find(from, subject);
    }

    private List<String> remotes(String namespace) {
        return catalogs.federation().remotes(namespace);
    }

    private String namespace(ParsedDnsName subject) {
        return subject.namespaceOr(config.protocol().namespace());
    }

    /**
     * Returns the permission for a query. The letter case of a service is not known yet, so its own permission is checked in the view. The
     * names that do not depend on the catalog, such as the targets of SRV records, are needed with the services of any namespace.
     */
    private RequiredPermission need(ParsedDnsName subject) {
        if (subject.dependsOnCatalog() && subject.namespace().isEmpty()) {
            return configuredNeed;
        }
        return RequiredPermission.of(
                AccessVerb.DISCOVER,
                subject.dependsOnCatalog()
                        ? AccessScope.anyServiceOrNodeIn(namespace(subject))
                        : AccessScope.ANY_SERVICE_OR_NODE);
    }

    private static boolean isStale(AuthorizedReadView from) {
        return from.origin().isLocal()
                ? from.ageMillis().orElse(0) > STALE_MILLIS
                : from.origin().stale();
    }
}
