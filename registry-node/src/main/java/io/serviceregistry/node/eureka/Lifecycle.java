package io.serviceregistry.node.eureka;

import static com.linecorp.armeria.common.HttpStatus.CONFLICT;
import static com.linecorp.armeria.common.HttpStatus.NOT_FOUND;
import static com.linecorp.armeria.common.HttpStatus.OK;
import static io.serviceregistry.node.eureka.EurekaStatus.UNKNOWN;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.DeniedException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What one caller does to one instance, by Eureka's rules. Never blocks; throws as the use cases do.
 *
 * <p>An instance belongs to the side that its process talks to: a registration or heartbeat from a peer makes it a copy, and one from
 * a client makes it the registry's own. A peer cancels only copies, and replaces nothing of another door that is alive.
 *
 * @param ofPeer true when a Eureka server replicates the call
 */
record Lifecycle(StoredInstance stored, boolean ofPeer, PeerTalk peers) {
    /** A VIP that the caller may not use fails the registration, unless it is only the default that the client library has filled in. */
    CompletableFuture<HttpStatus> register(EurekaInstance given, long nowMillis) {
        return registerWithVips(given, nowMillis).exceptionallyCompose(failure -> {
            EurekaInstance without = given.withoutDefaultVips();
            return Failures.cause(failure) instanceof DeniedException && !without.equals(given)
                    ? registerWithVips(without, nowMillis)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<HttpStatus> registerWithVips(EurekaInstance given, long nowMillis) {
        EurekaInstance fresh = (ofPeer ? given.replicated() : given).registeredAt(nowMillis);
        return stored.decide(Vips.aliasesOf(given), found -> {
            Instance there = found.map(InstanceView::instance).orElse(null);
            if (ofPeer && peers.isCancelled(stored.key(), given.dirtyMillis())) {
                return completedFuture(OK);
            }
            if (ofPeer && peers.isEcho(stored.key(), given)) { // an operator has changed its metadata at the peer
                return found.map(view -> edit(view, kept -> kept.adding(fresh.metadata())))
                        .orElse(completedFuture(OK));
            }
            if (there != null && EurekaMapper.isOfEureka(there)) {
                return stored.saveAndRenew(there, merged(EurekaMapper.instance(there), fresh, nowMillis));
            }
            if (there != null && ofPeer && !there.lapsed()) {
                return completedFuture(OK);
            }
            EurekaInstance dated = fresh.dirtyMillis() == 0 ? fresh.dirtyAt(nowMillis) : fresh;
            return stored.register(there, overridden(dated, dated.override(), UNKNOWN));
        });
    }

    private EurekaInstance merged(EurekaInstance kept, EurekaInstance fresh, long nowMillis) {
        long dirtyMillis = fresh.dirtyMillis() == 0 ? Math.max(nowMillis, kept.dirtyMillis()) : fresh.dirtyMillis();
        if (dirtyMillis < kept.dirtyMillis() && kept.status() != UNKNOWN) {
            return kept;
        }
        EurekaInstance next = overridden(
                fresh.dirtyAt(dirtyMillis),
                kept.override() == UNKNOWN ? fresh.override() : kept.override(),
                kept.status());
        // The same registration again, as by way of another node.
        return dirtyMillis == kept.dirtyMillis()
                ? next.registeredAt(kept.renewedMillis()).asCopy(ofPeer && kept.copy())
                : next;
    }

    /** Who says that it does not run is believed; else the override holds, else the status that it had. */
    private EurekaInstance overridden(EurekaInstance instance, EurekaStatus override, EurekaStatus former) {
        EurekaStatus status = instance.status();
        if (status.isRunning() && override != UNKNOWN) {
            status = override;
        } else if (status.isRunning() && former.isRunning() && !ofPeer) {
            status = former;
        }
        return instance.withStatus(status, override);
    }

    /** 404 asks for a registration; 409 tells a peer that the record here is newer. {@code dirtyMillis} may be 0. */
    CompletableFuture<HttpStatus> heartbeat(long dirtyMillis, HeartbeatBatches.Pacing pacing) {
        return stored.renewOrDecide(
                        there -> EurekaMapper.isOfEureka(there)
                                && EurekaMapper.isCopy(there) == ofPeer
                                && (EurekaMapper.isUpToDate(there, dirtyMillis)
                                        || !isOutdated(EurekaMapper.instance(there), dirtyMillis)),
                        pacing,
                        ifThere(view -> heartbeat(view.instance(), dirtyMillis)))
                .thenApply(status -> {
                    if (ofPeer && status.equals(NOT_FOUND)) {
                        peers.askedFor(stored.key(), dirtyMillis);
                    }
                    return status;
                });
    }

    private CompletableFuture<HttpStatus> heartbeat(Instance there, long dirtyMillis) {
        if (!EurekaMapper.isOfEureka(there)) {
            return completedFuture(ofPeer && !there.lapsed() ? CONFLICT : NOT_FOUND);
        }
        EurekaInstance kept = EurekaMapper.instance(there);
        if (isOutdated(kept, dirtyMillis)) {
            return completedFuture(NOT_FOUND);
        }
        if (ofPeer && !kept.copy() && isOlder(dirtyMillis, kept)) {
            return completedFuture(CONFLICT);
        }
        return stored.saveAndRenew(there, kept.asCopy(ofPeer));
    }

    private static boolean isOutdated(EurekaInstance kept, long dirtyMillis) {
        return kept.status() == UNKNOWN || dirtyMillis > kept.dirtyMillis();
    }

    private static boolean isOlder(long dirtyMillis, EurekaInstance kept) {
        return dirtyMillis != 0 && dirtyMillis < kept.dirtyMillis();
    }

    CompletableFuture<HttpStatus> cancel(long dirtyMillis) {
        return stored.decide(
                ofPeer
                        ? found -> cancelForPeer(found.orElse(null), dirtyMillis)
                        : ifThere(view -> stored.deregister(view.instance()).thenApply(done -> forwarded(view, true))));
    }

    /** A cancel of what is no copy comes from the process that had the id before. The peer has lost the new one by it. */
    private CompletableFuture<HttpStatus> cancelForPeer(@Nullable InstanceView view, long dirtyMillis) {
        if (view == null) {
            peers.cancelled(stored.key(), dirtyMillis);
            return completedFuture(OK); // another node was quicker; the server would warn of a 404
        }
        if (!EurekaMapper.isCopy(view.instance())) {
            peers.tell(view, false);
            return completedFuture(OK);
        }
        EurekaInstance kept = EurekaMapper.instance(view.instance());
        if (isOlder(dirtyMillis, kept)) {
            return completedFuture(OK);
        }
        peers.cancelled(stored.key(), kept.dirtyMillis());
        return stored.deregister(view.instance());
    }

    /**
     * Eureka's override is part of the instance: its owner sets it, it may raise the status, and it ends with the registration. An
     * instance of another door gets an operator's override.
     */
    CompletableFuture<HttpStatus> override(EurekaStatus status) {
        return stored.decide(ifThere(view -> {
            if (status == EurekaStatus.UP) {
                return stored.clearOverride(view).thenCompose(cleared -> edit(kept -> kept.withStatus(status, status)));
            }
            return EurekaMapper.isOfEureka(view.instance())
                    ? edit(view, kept -> kept.withStatus(status, status))
                    : stored.setOverride(view.instance(), status);
        }));
    }

    /** With UNKNOWN the next heartbeat is refused, and the instance says anew how it is. */
    CompletableFuture<HttpStatus> clearOverride(EurekaStatus status) {
        return stored.decide(ifThere(stored::clearOverride))
                .thenCompose(cleared -> edit(kept ->
                        kept.override() == UNKNOWN && status == UNKNOWN ? kept : kept.withStatus(status, UNKNOWN)));
    }

    CompletableFuture<HttpStatus> addMetadata(Map<String, String> entries) {
        return stored.decide(ifThere(view -> EurekaMapper.isOfEureka(view.instance())
                ? edit(view, kept -> kept.adding(entries))
                : stored.addMetadata(view.instance(), entries)));
    }

    /** Leaves an instance of another door as it is. */
    private CompletableFuture<HttpStatus> edit(UnaryOperator<EurekaInstance> change) {
        return stored.decide(ifThere(view -> edit(view, change)));
    }

    private CompletableFuture<HttpStatus> edit(InstanceView view, UnaryOperator<EurekaInstance> change) {
        Instance there = view.instance();
        if (!EurekaMapper.isOfEureka(there)) {
            return completedFuture(OK);
        }
        return stored.save(there, change.apply(EurekaMapper.instance(there))).thenApply(done -> forwarded(view, false));
    }

    /** What a client has done to a copy is news to its server. */
    private HttpStatus forwarded(InstanceView view, boolean deleted) {
        if (!ofPeer && EurekaMapper.isCopy(view.instance())) {
            peers.tell(view, deleted);
        }
        return OK;
    }

    private static StoredInstance.Decision ifThere(Function<InstanceView, CompletableFuture<HttpStatus>> step) {
        return found -> found.map(step).orElseGet(() -> completedFuture(NOT_FOUND));
    }
}
