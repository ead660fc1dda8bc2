package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseCode;
import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Looks up the records of a DNS name in the catalog, subject to admission control. Records in the local view are returned immediately,
 * however stale. NXDOMAIN requires a linearizable read, because resolvers cache it and proxies act on it, whereas SERVFAIL makes both try
 * the next node.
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
     */
    record LookupResult(DnsResponseCode code, DnsRecordSet records, long logIndex, boolean stale) {
        static LookupResult error(DnsResponseCode code) {
            return new LookupResult(code, DnsRecordSet.NONE, 0, false);
        }
    }

    private final CatalogReadSource catalog;
    private final RequiredPermission need;
    private final ServiceRecordCache services;
    private final ConsulNodeRecords nodes;
    private final ConsulServerRecords servers;
    private final Executor thread;
    private int waiting;

    DnsCatalogLookup(
            DnsConfig config,
            CatalogReadSource catalog,
            Supplier<List<ClusterMember>> members,
            Executor thread,
            Executor background) {
        String namespace = config.protocol().namespace();
        this.catalog = catalog;
        // The letter case of the service is not known yet, so its own permission is checked in the view.
        this.need = RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceIn(namespace));
        this.services = new ServiceRecordCache(config);
        this.nodes = new ConsulNodeRecords(catalog, namespace, thread, background);
        this.servers = new ConsulServerRecords(config, members);
        this.thread = thread;
    }

    /** Looks up a name. The future fails if admission control rejects the query or the read fails. */
    CompletableFuture<LookupResult> find(InetAddress sender, ParsedDnsName subject) {
        // This node has no data about other datacenters, so it must not return NXDOMAIN for their names.
        return findLocal(sender, subject)
                .thenApply(result -> subject.remoteIfAbsent() && result.code() != DnsResponseCode.NOERROR
                        ? LookupResult.error(DnsResponseCode.SERVFAIL)
                        : result);
    }

    private CompletableFuture<LookupResult> findLocal(InetAddress sender, ParsedDnsName subject) {
        // A UDP source address can be spoofed, so DNS must not use up that address's rate limit for the other APIs.
        ApiCaller caller = new ApiCaller("dns:" + sender.getHostAddress(), TIMEOUT, RequestCredentials.NONE);
        return view(caller, ReadConsistencyParameters.LOCAL).thenCompose(from -> {
            LookupResult result = findIn(from, subject);
            if (result.code() != DnsResponseCode.NXDOMAIN || !subject.dependsOnCatalog()) {
                return CompletableFuture.completedFuture(result);
            }
            return waiting < MAX_WAITING
                    ? confirmAbsence(caller, subject, from)
                    : CompletableFuture.completedFuture(LookupResult.error(DnsResponseCode.SERVFAIL));
        });
    }

    private CompletableFuture<LookupResult> confirmAbsence(
            ApiCaller caller, ParsedDnsName subject, AuthorizedReadView localView) {
        waiting++;
        // An unknown address never gets NXDOMAIN, so it needs only an index that has caught up with the local view.
        return (isStale(localView) || subject.kind() == ParsedDnsName.Kind.REVERSE
                        ? CompletableFuture.completedFuture(localView)
                        : view(caller, ReadConsistencyParameters.LINEARIZABLE))
                .thenCompose(from -> subject.needsNodeIndex()
                        ? nodes.catchUp(from).thenApply(done -> findIn(from, subject))
                        : CompletableFuture.completedFuture(findIn(from, subject)))
                .thenApply(found -> found.stale() && found.code() == DnsResponseCode.NXDOMAIN
                        ? LookupResult.error(DnsResponseCode.SERVFAIL)
                        : found)
                .whenCompleteAsync((found, failure) -> waiting--, thread);
    }

    private CompletableFuture<AuthorizedReadView> view(ApiCaller caller, ReadConsistencyParameters read) {
        try {
            CompletableFuture<AuthorizedReadView> view = catalog.view(caller, read, need);
            return view.isDone() ? view : view.whenCompleteAsync((found, failure) -> {}, thread);
        } catch (RuntimeException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private LookupResult findIn(AuthorizedReadView from, ParsedDnsName subject) {
        Optional<DnsRecordSet> records = switch (subject.kind()) {
            case APEX, BRANCH -> Optional.of(DnsRecordSet.NONE);
            case SERVICE, TAG_AND_SERVICE -> services.find(from, subject).or(() -> servers.find(from, subject));
            case NODE -> servers.find(from, subject).or(() -> nodes.find(from, subject.name()));
            case REVERSE -> servers.find(from, subject).or(() -> nodes.findName(from, subject.name()));
            case ADDRESS -> DnsHost.ofHex(subject.name()).map(DnsRecordSet::of);
            case NOTHING -> Optional.empty();
        };
        if (records.isEmpty() && subject.isService() && services.isHidden(from, subject)) {
            return LookupResult.error(DnsResponseCode.REFUSED);
        }
        return new LookupResult(
                records.isPresent() ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN,
                records.orElse(DnsRecordSet.NONE),
                from.state().logIndex(),
                isStale(from));
    }

    private static boolean isStale(AuthorizedReadView from) {
        return from.ageMillis().orElse(0) > STALE_MILLIS;
    }
}
