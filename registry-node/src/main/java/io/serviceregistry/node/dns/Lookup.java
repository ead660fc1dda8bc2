package io.serviceregistry.node.dns;

import io.serviceregistry.node.auth.Credentials;
import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.InstancesQuery;
import io.serviceregistry.node.service.ReadOptions;
import io.serviceregistry.node.service.ReadView;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Looks up the records of a DNS name in the catalog, subject to admission control. Records in the local view are returned immediately,
 * however stale. NXDOMAIN requires a linearizable read, because resolvers cache it and proxies act on it, whereas SERVFAIL makes both try
 * the next node.
 *
 * <p>Confined to the DNS thread, where its futures complete.
 */
final class Lookup {
    /** Maximum number of queries that wait for a linearizable read. Beyond it, names that are not in the local view get SERVFAIL. */
    static final int MAX_WAITING = 2_000;

    /** Timeout of a lookup. Resolvers retry after a second or more. */
    private static final Duration BUDGET = Duration.ofSeconds(1);

    /** Age above which the local view counts as stale. A node normally confirms its view with the leader every second. */
    private static final long STALE_MILLIS = 5_000;

    /**
     * The result of a DNS lookup.
     *
     * @param logIndex the log index of the view that was read
     */
    record Finding(ResponseCode code, Records records, long logIndex, boolean stale) {
        static Finding refusal(ResponseCode code) {
            return new Finding(code, Records.NONE, 0, false);
        }
    }

    private final Discovery discovery;
    private final InstancesQuery local;
    private final InstancesQuery linearizable;
    private final ServiceRecords services;
    private final NodeRecords nodes;
    private final Executor thread;
    private int waiting;

    Lookup(DnsConfig config, Discovery discovery, ScheduledExecutorService thread, Executor background) {
        String namespace = config.door().namespace();
        this.discovery = discovery;
        this.local = query(namespace, new ReadOptions(ReadOptions.Level.LOCAL, 0, 0));
        this.linearizable = query(namespace, ReadOptions.LINEARIZABLE);
        this.services = new ServiceRecords(config);
        this.nodes = new NodeRecords(namespace, thread, background);
        this.thread = thread;
    }

    /** Returns a query for the whole namespace, used only to get a view and its permissions. The service's letter case is not known yet. */
    private static InstancesQuery query(String namespace, ReadOptions read) {
        return new InstancesQuery(namespace, Optional.empty(), Discovery.Filter.HEALTHY, "", read);
    }

    /** Looks up a name. The future fails if admission control rejects the query or the read fails. */
    CompletableFuture<Finding> find(InetAddress sender, Subject subject) {
        // This node has no data about other datacenters, so it must not return NXDOMAIN for their names.
        return findHere(sender, subject)
                .thenApply(finding -> subject.remoteIfAbsent() && finding.code() != ResponseCode.NOERROR
                        ? Finding.refusal(ResponseCode.SERVFAIL)
                        : finding);
    }

    private CompletableFuture<Finding> findHere(InetAddress sender, Subject subject) {
        // A UDP source address can be spoofed, so DNS must not use up that address's rate limit for the other APIs.
        Caller caller = new Caller("dns:" + sender.getHostAddress(), BUDGET, Credentials.NONE);
        return view(caller, local).thenCompose(from -> {
            Finding finding = findIn(from, subject);
            if (finding.code() != ResponseCode.NXDOMAIN || !subject.isRegistered()) {
                return CompletableFuture.completedFuture(finding);
            }
            return waiting < MAX_WAITING
                    ? confirm(caller, subject, from)
                    : CompletableFuture.completedFuture(Finding.refusal(ResponseCode.SERVFAIL));
        });
    }

    private CompletableFuture<Finding> confirm(Caller caller, Subject subject, ReadView own) {
        waiting++;
        return (isStale(own) ? CompletableFuture.completedFuture(own) : view(caller, linearizable))
                .thenCompose(from -> subject.kind() == Subject.Kind.NODE
                        ? nodes.catchUp(from).thenApply(done -> findIn(from, subject))
                        : CompletableFuture.completedFuture(findIn(from, subject)))
                .thenApply(found -> found.stale() && found.code() == ResponseCode.NXDOMAIN
                        ? Finding.refusal(ResponseCode.SERVFAIL)
                        : found)
                .whenCompleteAsync((found, failure) -> waiting--, thread);
    }

    private CompletableFuture<ReadView> view(Caller caller, InstancesQuery query) {
        try {
            CompletableFuture<ReadView> view =
                    discovery.instances(caller, query).thenApply(Discovery.InstancesAnswer::from);
            return view.isDone() ? view : view.whenCompleteAsync((found, failure) -> {}, thread);
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private Finding findIn(ReadView from, Subject subject) {
        Optional<Records> records = switch (subject.kind()) {
            case APEX, BRANCH -> Optional.of(Records.NONE);
            case SERVICE, TAG_AND_SERVICE -> services.find(from, subject);
            case NODE -> nodes.find(from, subject.name());
            case ADDRESS -> Host.ofDigits(subject.name()).map(Records::of);
            case NOTHING -> Optional.empty();
        };
        if (records.isEmpty() && subject.isService() && services.isHidden(from, subject)) {
            return Finding.refusal(ResponseCode.REFUSED);
        }
        return new Finding(
                records.isPresent() ? ResponseCode.NOERROR : ResponseCode.NXDOMAIN,
                records.orElse(Records.NONE),
                from.state().logIndex(),
                isStale(from));
    }

    private static boolean isStale(ReadView from) {
        return from.ageMillis().orElse(0) > STALE_MILLIS;
    }
}
