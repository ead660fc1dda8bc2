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
 * Applies one caller's writes to one instance according to Eureka's rules. Non-blocking; throws the exceptions of the API operations.
 *
 * <p>An instance is owned by the side that its client uses: a registration or heartbeat from a Eureka peer makes it a copy, and one from a
 * client makes it the registry's own. A peer can cancel only copies, and cannot replace an unexpired instance of another protocol.
 *
 * @param ofPeer true if the request is replicated by a Eureka server
 */
record Lifecycle(StoredInstance stored, boolean ofPeer, PeerTalk peers) {
    /**
     * Registers an instance. Fails if the caller lacks the permission for a VIP, unless the VIP is the client library's default, which is
     * then dropped.
     */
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
            if (ofPeer && peers.isEcho(stored.key(), given)) { // an operator changed its metadata on the Eureka server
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
        // An equal timestamp means a repeated registration, for example through another node.
        return dirtyMillis == kept.dirtyMillis()
                ? next.registeredAt(kept.renewedMillis()).asCopy(ofPeer && kept.copy())
                : next;
    }

    /**
     * Applies Eureka's status rules. A reported status other than UP or OUT_OF_SERVICE wins; otherwise the override applies; otherwise a
     * client's registration keeps a previous status of UP or OUT_OF_SERVICE.
     */
    private EurekaInstance overridden(EurekaInstance instance, EurekaStatus override, EurekaStatus former) {
        EurekaStatus status = instance.status();
        if (status.isRunning() && override != UNKNOWN) {
            status = override;
        } else if (status.isRunning() && former.isRunning() && !ofPeer) {
            status = former;
        }
        return instance.withStatus(status, override);
    }

    /**
     * Renews the instance's lease. Returns 404 to request a new registration, or 409 to a peer whose record is older than the registry's.
     * {@code dirtyMillis} is 0 if unknown.
     */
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

    /**
     * Handles a cancellation that a Eureka server replicates. If the instance is not a copy, the cancellation came from a previous process
     * with the same id, and removed the current instance from the server, so the instance is sent there again.
     */
    private CompletableFuture<HttpStatus> cancelForPeer(@Nullable InstanceView view, long dirtyMillis) {
        if (view == null) {
            peers.cancelled(stored.key(), dirtyMillis);
            return completedFuture(OK); // another node removed it first; Eureka would log a warning for a 404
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
     * Sets an overridden status. In Eureka, the override is part of the instance: the registrant may set it, it may force the status UP,
     * and it ends with the registration. An instance of another protocol gets the registry's status override instead.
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

    /**
     * Removes the overridden status. If {@code status} is UNKNOWN, the next heartbeat gets 404, so the client re-registers with its real
     * status.
     */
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

    /** Applies a change to the stored Eureka instance. Does nothing for an instance of another protocol. */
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

    /** Forwards a client's change of a replicated instance to the Eureka servers, and returns 200. */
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
