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
 * Finds what a name has, through the gate. What this node's view has is answered at once, however old. That something is not registered is
 * said only by a linearizable view: resolvers keep NXDOMAIN and proxies act on it, while SERVFAIL sends both to the next node.
 *
 * <p>Confined to the door's thread, where its futures complete as well.
 */
final class Lookup {
    /** Questions that wait for the leader. Beyond them only what the view has is answered. */
    static final int MAX_WAITING = 2_000;

    /** Resolvers ask again after a second or more. */
    private static final Duration BUDGET = Duration.ofSeconds(1);

    /** A node confirms its view every second. */
    private static final long STALE_MILLIS = 5_000;

    /**
     * What there is to say.
     *
     * @param logIndex of the view that says so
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

    /** For the view and the rights in it: how the service is spelled is not known yet. */
    private static InstancesQuery query(String namespace, ReadOptions read) {
        return new InstancesQuery(namespace, Optional.empty(), Discovery.Filter.HEALTHY, "", read);
    }

    /** Fails as the gate and reads do. */
    CompletableFuture<Finding> find(InetAddress sender, Subject subject) {
        // This node knows nothing about other datacenters, so it must not deny their names.
        return findHere(sender, subject)
                .thenApply(finding -> subject.remoteIfAbsent() && finding.code() != ResponseCode.NOERROR
                        ? Finding.refusal(ResponseCode.SERVFAIL)
                        : finding);
    }

    private CompletableFuture<Finding> findHere(InetAddress sender, Subject subject) {
        // The sender of a datagram may be forged, and must not spend the budget which that address has at other doors.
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
