package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.state.LockDomain;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.WritePriority;
import java.util.Iterator;
import java.util.List;

/**
 * An estimate of the work that a command causes, made from this node's state when the command is submitted. It decides only when the
 * command is proposed, never its result.
 *
 * @param rows the instances, keys and locks that apply visits at most, unless other commands come first
 */
record WriteCost(Kind kind, long rows) {
    /** The cost of a command whose work does not depend on the stored data. */
    static final WriteCost FIXED = new WriteCost(Kind.FIXED, 1);

    /** The number of rows above which a command is heavy. Applying that many takes about ten milliseconds. */
    static final int MAX_LIGHT_ROWS = 1_000;

    /** Maximum size of a key write that is exempt from the rate limit of bytes. It fits the longest key and the description of a lock. */
    static final int MAX_SMALL_BYTES = 4 << 10;

    /** How many instances of a service are searched for one that a drain leaves. Bounds the work of the estimate itself. */
    private static final int MAX_SEARCHED = 100;

    /** Each kind has its own queue, so that a write never waits behind one that a different limit delays. */
    enum Kind {
        FIXED,
        /** A light command whose work depends on the stored data. */
        VARIABLE,
        HEAVY,
        /** A small key write that only acquires, releases or deletes. */
        KEY_LOCK,
        /** Like {@link #KEY_LOCK}, but counts against the rate limit of bytes. Only the bytes of its own kind delay it. */
        LARGE_KEY_LOCK,
        SMALL_KEY_WRITE,
        /** A key write that counts against the rate limit of bytes. It may also be heavy. */
        LARGE_KEY_WRITE;

        boolean isLarge() {
            return this == LARGE_KEY_LOCK || this == LARGE_KEY_WRITE;
        }
    }

    static WriteCost of(WritePriority priority, Command command, int bytes, StateImage state) {
        if (command instanceof KeyTransaction transaction) {
            return priority == WritePriority.KEY_VALUE ? ofKeys(transaction, bytes, state.keys()) : FIXED;
        }
        if (command instanceof SetOverride set) {
            return set.ifAvailable() ? ofConditional(set.scope(), state) : ofScope(set.scope(), state);
        }
        if (command instanceof ClearOverride clear) {
            return ofScope(clear.scope(), state);
        }
        if (command instanceof SetWeightOverride set) {
            WeightOverride stored = state.weightOverrides().get(set.scope());
            return ofScope(stored == null ? set.scope().enclosing() : stored.affected(), state);
        }
        if (command instanceof ShiftTraffic shift) {
            return ofService(shift.scope().service(), state);
        }
        if (command instanceof ReleaseHold release) {
            return ofService(release.service(), state);
        }
        if (command instanceof CloseSession close) {
            return ofSession(close.sessionId(), state);
        }
        if (command instanceof ReleaseLock release && state.keys().countKeysOf(release.sessionId()) > 0) {
            return ofSession(release.sessionId(), state); // a release by another client ends the session
        }
        if (command instanceof DeleteNamespace) {
            return variable(MAX_LIGHT_ROWS + 1); // it also searches the tables that are not sorted by namespace
        }
        if (command instanceof SetRemote) {
            return variable(state.overrides().size()
                    + state.weightOverrides().size()
                    + state.locks().sessions().size());
        }
        return FIXED;
    }

    private static WriteCost ofSession(long sessionId, StateImage state) {
        return variable(state.keys().countKeysOf(sessionId)
                + Math.min(LockDomain.MAX_PER_SESSION, state.locks().claims().size()));
    }

    boolean isHeavy() {
        return rows > MAX_LIGHT_ROWS;
    }

    private static WriteCost ofKeys(KeyTransaction transaction, int bytes, KeyValueImage keys) {
        long rows = 0;
        boolean setsValues = false;
        for (KeyOperation operation : transaction.operations()) {
            rows++;
            if (operation.type().isOnPrefix()) {
                rows += keys.withPrefix(new QualifiedName(transaction.namespace(), operation.key()))
                        .size();
            }
            setsValues |= operation.type() == KeyOperation.Type.PUT || operation.type() == KeyOperation.Type.SET;
        }
        if (bytes > MAX_SMALL_BYTES) {
            Kind large = setsValues || rows > MAX_LIGHT_ROWS ? Kind.LARGE_KEY_WRITE : Kind.LARGE_KEY_LOCK;
            return new WriteCost(large, rows);
        }
        Kind light = setsValues ? Kind.SMALL_KEY_WRITE : Kind.KEY_LOCK;
        return new WriteCost(rows > MAX_LIGHT_ROWS ? Kind.HEAVY : light, rows);
    }

    private static WriteCost ofScope(OverrideScope scope, StateImage state) {
        if (!scope.isWide()) {
            return FIXED;
        }
        return state.hosts()
                .findCandidates(scope)
                .map(keys -> variable(keys.size()))
                .orElseGet(() -> ofServices(scope, state));
    }

    /** A conditional drain also searches each affected service for an instance that remains. */
    private static WriteCost ofConditional(OverrideScope scope, StateImage state) {
        List<InstanceKey> keys = state.hosts().findCandidates(scope).orElse(null);
        if (keys == null) {
            return ofServices(scope, state);
        }
        int rows = keys.size();
        CatalogView view = new CatalogView(state);
        Iterator<ServiceKey> services =
                keys.stream().map(InstanceKey::service).distinct().iterator();
        while (rows <= MAX_LIGHT_ROWS && services.hasNext()) {
            rows += view.findService(services.next())
                    .map(service -> rowsUntilRemaining(view, service, scope))
                    .orElse(0);
        }
        return variable(rows);
    }

    private static int rowsUntilRemaining(CatalogView view, Service service, OverrideScope scope) {
        Iterator<InstanceView> instances = view.iterate(service);
        for (int rows = 1; rows <= MAX_SEARCHED && instances.hasNext(); rows++) {
            InstanceView each = instances.next();
            if (each.isKnownAlive() && !scope.selects(each.instance().spec())) {
                return rows;
            }
        }
        return service.instances().size();
    }

    private static WriteCost ofServices(OverrideScope scope, StateImage state) {
        return scope.findService()
                .map(service -> ofService(service, state))
                .orElseGet(() -> variable(state.instances()));
    }

    private static WriteCost ofService(ServiceKey key, StateImage state) {
        Service service = state.services().get(key);
        return variable(service == null ? 0 : service.instances().size());
    }

    private static WriteCost variable(int rows) {
        return new WriteCost(rows > MAX_LIGHT_ROWS ? Kind.HEAVY : Kind.VARIABLE, Math.max(1, rows));
    }
}
