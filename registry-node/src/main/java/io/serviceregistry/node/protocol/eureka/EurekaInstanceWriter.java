package io.serviceregistry.node.protocol.eureka;

import static com.linecorp.armeria.common.HttpStatus.CONFLICT;
import static com.linecorp.armeria.common.HttpStatus.NOT_FOUND;
import static com.linecorp.armeria.common.HttpStatus.OK;
import static io.serviceregistry.node.protocol.eureka.model.EurekaStatus.UNKNOWN;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import io.serviceregistry.node.protocol.eureka.model.EurekaVipIndex;
import io.serviceregistry.node.protocol.eureka.model.EurekaWriteBack;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Applies one caller's writes to one instance according to Eureka's rules. Non-blocking; throws the exceptions of the API operations.
 *
 * <p>An instance is owned by the side that its client uses: a registration or heartbeat from a Eureka peer makes it a copy, and one from a
 * client makes it the registry's own. A peer can cancel only copies, and cannot replace an unexpired instance of another protocol.
 *
 * @param fromPeer true if the request is replicated by a Eureka server
 */
record EurekaInstanceWriter(EurekaInstanceStore stored, boolean fromPeer, EurekaPeerTracker peers) {
    /** Registers an instance. A VIP that the caller may not use fails it, except for the client library's default, which is dropped. */
    CompletableFuture<HttpStatus> register(EurekaInstance given, long nowMillis) {
        return registerWithVips(given, nowMillis).exceptionallyCompose(failure -> {
            EurekaInstance without = given.withoutDefaultVips();
            return ApiErrors.cause(failure) instanceof AuthorizationException && !without.equals(given)
                    ? registerWithVips(without, nowMillis)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<HttpStatus> registerWithVips(EurekaInstance given, long nowMillis) {
        EurekaInstance received = (fromPeer ? given.asReplicated() : given).registeredAt(nowMillis);
        return stored.readAndWrite(EurekaVipIndex.aliasesOf(given), lookup -> {
            Optional<InstanceView> found = lookup.found();
            EurekaWriteBack writeBack = found.filter(EurekaListEntry::isListable)
                    .map(view -> new EurekaWriteBack(lookup.view(), view, received))
                    .orElse(null);
            EurekaInstance incoming = writeBack == null ? EurekaWriteBack.unmarked(received) : writeBack.restored();
            Instance existing = found.map(InstanceView::instance).orElse(null);
            if (fromPeer && peers.isCancelled(stored.key(), given.dirtyMillis())) {
                return completedFuture(OK);
            }
            if (fromPeer
                    && peers.isEcho(stored.key(), given)) { // an operator changed its metadata on the Eureka server
                return found.map(view -> edit(view, current -> current.plusMetadata(incoming.metadata())))
                        .orElse(completedFuture(OK));
            }
            if (existing != null && EurekaMapper.isEurekaRegistered(existing)) {
                return stored.saveAndRenew(existing, merged(EurekaMapper.instance(existing), incoming, nowMillis));
            }
            if (existing != null
                    && !existing.expired()
                    && (fromPeer || (writeBack != null && writeBack.repeatsForeignInstance()))) {
                return completedFuture(OK);
            }
            EurekaInstance dated = incoming.dirtyMillis() == 0 ? incoming.withDirtyMillis(nowMillis) : incoming;
            return stored.register(
                    existing,
                    resolveStatus(dated, dated.override(), UNKNOWN),
                    writeBack != null && writeBack.repeatsWeight());
        });
    }

    private EurekaInstance merged(EurekaInstance current, EurekaInstance incoming, long nowMillis) {
        long dirtyMillis =
                incoming.dirtyMillis() == 0 ? Math.max(nowMillis, current.dirtyMillis()) : incoming.dirtyMillis();
        if (dirtyMillis < current.dirtyMillis() && current.status() != UNKNOWN) {
            return current;
        }
        EurekaInstance next = resolveStatus(
                incoming.withDirtyMillis(dirtyMillis),
                current.override() == UNKNOWN ? incoming.override() : current.override(),
                current.status());
        // An equal timestamp means a repeated registration, for example through another node.
        return dirtyMillis == current.dirtyMillis()
                ? next.registeredAt(current.renewedMillis()).asCopy(fromPeer && current.copy())
                : next;
    }

    /**
     * Applies Eureka's status rules. A reported status other than UP or OUT_OF_SERVICE wins; otherwise the override applies; otherwise a
     * client's registration keeps a previous status of UP or OUT_OF_SERVICE.
     */
    private EurekaInstance resolveStatus(EurekaInstance instance, EurekaStatus setOverride, EurekaStatus previous) {
        EurekaStatus status = instance.status();
        if (status.isRunning() && setOverride != UNKNOWN) {
            status = setOverride;
        } else if (status.isRunning() && previous.isRunning() && !fromPeer) {
            status = previous;
        }
        return instance.withStatus(status, setOverride);
    }

    /**
     * Renews the instance's lease. Returns 404 to request a new registration, or 409 to a peer whose record is older than the registry's.
     * {@code dirtyMillis} is 0 if unknown.
     */
    CompletableFuture<HttpStatus> heartbeat(long dirtyMillis, EurekaHeartbeatBatcher.RenewalPolicy policy) {
        Predicate<Instance> canRenew = existing -> EurekaMapper.isEurekaRegistered(existing)
                && EurekaMapper.isCopy(existing) == fromPeer
                && (EurekaMapper.isUpToDate(existing, dirtyMillis)
                        || !isOutdated(EurekaMapper.instance(existing), dirtyMillis));
        return stored.renewOrElse(canRenew, policy, ifPresent(view -> heartbeat(view.instance(), dirtyMillis)))
                .thenApply(status -> {
                    if (fromPeer && status.equals(NOT_FOUND)) {
                        peers.onRegistrationRequested(stored.key(), dirtyMillis);
                    }
                    return status;
                });
    }

    private CompletableFuture<HttpStatus> heartbeat(Instance existing, long dirtyMillis) {
        if (!EurekaMapper.isEurekaRegistered(existing)) {
            return completedFuture(fromPeer && !existing.expired() ? CONFLICT : NOT_FOUND);
        }
        EurekaInstance current = EurekaMapper.instance(existing);
        if (isOutdated(current, dirtyMillis)) {
            return completedFuture(NOT_FOUND);
        }
        if (fromPeer && !current.copy() && isOlder(dirtyMillis, current)) {
            return completedFuture(CONFLICT);
        }
        return stored.saveAndRenew(existing, current.asCopy(fromPeer));
    }

    private static boolean isOutdated(EurekaInstance current, long dirtyMillis) {
        return current.status() == UNKNOWN || dirtyMillis > current.dirtyMillis();
    }

    private static boolean isOlder(long dirtyMillis, EurekaInstance current) {
        return dirtyMillis != 0 && dirtyMillis < current.dirtyMillis();
    }

    CompletableFuture<HttpStatus> cancel(long dirtyMillis) {
        return stored.readAndWrite(
                fromPeer
                        ? found -> cancelForPeer(found.orElse(null), dirtyMillis)
                        : ifPresent(view ->
                                stored.deregister(view.instance()).thenApply(done -> forwardIfCopy(view, true))));
    }

    /**
     * Handles a cancellation that a Eureka server replicates. If the instance is not a copy, the cancellation came from a previous process
     * with the same id, and removed the current instance from the server, so the instance is sent there again.
     */
    private CompletableFuture<HttpStatus> cancelForPeer(@Nullable InstanceView view, long dirtyMillis) {
        if (view == null) {
            peers.onCancelled(stored.key(), dirtyMillis);
            return completedFuture(OK); // another node removed it first; Eureka would log a warning for a 404
        }
        if (!EurekaMapper.isCopy(view.instance())) {
            peers.forward(view, false);
            return completedFuture(OK);
        }
        EurekaInstance current = EurekaMapper.instance(view.instance());
        if (isOlder(dirtyMillis, current)) {
            return completedFuture(OK);
        }
        peers.onCancelled(stored.key(), current.dirtyMillis());
        return stored.deregister(view.instance());
    }

    /**
     * Sets an overridden status. In Eureka, the override is part of the instance: the registrant may set it, it may force the status UP,
     * and it ends with the registration. An instance of another protocol gets the registry's status override instead.
     */
    CompletableFuture<HttpStatus> setOverride(EurekaStatus status) {
        return stored.readAndWrite(ifPresent(view -> {
            if (status == EurekaStatus.UP) {
                return stored.clearOverride(view)
                        .thenCompose(cleared -> edit(current -> current.withStatus(status, status)));
            }
            return EurekaMapper.isEurekaRegistered(view.instance())
                    ? edit(view, current -> current.withStatus(status, status))
                    : stored.setOverride(view.instance(), status);
        }));
    }

    /**
     * Replaces the overridden status, if there is one, with a plain status. With UNKNOWN, the next heartbeat gets 404, so the client
     * re-registers with its real status.
     */
    CompletableFuture<HttpStatus> clearOverride(EurekaStatus status) {
        return stored.readAndWrite(ifPresent(stored::clearOverride))
                .thenCompose(cleared ->
                        edit(current -> current.override() == UNKNOWN ? current : current.withStatus(status, UNKNOWN)));
    }

    CompletableFuture<HttpStatus> addMetadata(Map<String, String> entries) {
        return stored.readAndWrite(ifPresent(view -> EurekaMapper.isEurekaRegistered(view.instance())
                ? edit(view, current -> current.plusMetadata(entries))
                : stored.addMetadata(view.instance(), entries)));
    }

    /** Applies a change to the stored Eureka instance. Does nothing for an instance of another protocol. */
    private CompletableFuture<HttpStatus> edit(UnaryOperator<EurekaInstance> change) {
        return stored.readAndWrite(ifPresent(view -> edit(view, change)));
    }

    private CompletableFuture<HttpStatus> edit(InstanceView view, UnaryOperator<EurekaInstance> change) {
        Instance existing = view.instance();
        if (!EurekaMapper.isEurekaRegistered(existing)) {
            return completedFuture(OK);
        }
        return stored.save(existing, change.apply(EurekaMapper.instance(existing)))
                .thenApply(done -> forwardIfCopy(view, false));
    }

    /** Forwards a client's change of a replicated instance to the Eureka servers, and returns 200. */
    private HttpStatus forwardIfCopy(InstanceView view, boolean deleted) {
        if (!fromPeer && EurekaMapper.isCopy(view.instance())) {
            peers.forward(view, deleted);
        }
        return OK;
    }

    private static EurekaInstanceStore.WriteStep ifPresent(Function<InstanceView, CompletableFuture<HttpStatus>> step) {
        return found -> found.map(step).orElseGet(() -> completedFuture(NOT_FOUND));
    }
}
