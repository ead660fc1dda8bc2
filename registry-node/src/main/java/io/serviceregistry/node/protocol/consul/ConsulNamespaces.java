package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The namespaces of the Consul API. That of {@code consul.namespace} is always open. Another one is opened by a request, or by Consul's
 * services, nodes or sessions, whose timers every node must run. Each open namespace adds a little to the cost of every change of the
 * catalog, so one that has no instances is closed when it is idle. Thread-safe and non-blocking.
 */
final class ConsulNamespaces implements ChangeSubscriber {

    /** Maximum number of namespaces without instances that requests keep open. A caller can name any number of them. */
    static final int MAX_EMPTY = 256;

    /** An empty namespace is closed after one to two such periods without a request. Its blocking queries return once when it opens again. */
    static final Duration IDLE_PERIOD = Duration.ofMinutes(5);

    private static final class Open {
        final ConsulNamespace api;
        int requests;
        boolean used = true; // since the last sweep

        Open(ConsulNamespace api) {
            this.api = api;
        }
    }

    private final ConsulNamespace.Shared shared;
    private final String configuredName;
    private final ConsulNamespace configured;

    // Guarded by this.
    private final Map<String, Open> others = new HashMap<>();

    /** The namespaces that were empty when a request opened them, the least recently used first. */
    private final Map<String, Open> empty = new LinkedHashMap<>(16, 0.75f, true);

    private boolean sweepScheduled;
    private boolean stopped;

    /** {@code forwarding} is the Consul that has the keys and sessions of {@code consul.namespace}, if the registry does not. */
    ConsulNamespaces(ConsulNamespace.Shared shared, Optional<ConsulForwardingClient> forwarding) {
        this.shared = shared;
        this.configuredName = shared.config().protocol().namespace();
        this.configured = new ConsulNamespace(configuredName, shared, forwarding, this);
    }

    void start() {
        configured.start();
        configured.build();
        shared.node()
                .operations()
                .discovery()
                .catalog()
                .subscribe(this, shared.otherCatalogs())
                .reset();
    }

    /** Ends all blocking queries, and rejects new ones. */
    void stop() {
        List<Open> open;
        synchronized (this) {
            stopped = true;
            open = List.copyOf(others.values());
        }
        configured.stop();
        open.forEach(each -> each.api.stop());
    }

    ConsulNamespace configured() {
        return configured;
    }

    /** Returns the number of open namespaces. */
    synchronized int count() {
        return 1 + others.size();
    }

    /** Serves a request at an endpoint of the configured namespace, or at the same endpoint of the namespace that it selects. */
    CompletableFuture<HttpResponse> serve(ConsulOperation endpoint, ConsulRequest call, boolean named) {
        String name = RequestedNamespace.of(call);
        if (name.isEmpty()) {
            return configured.serve(endpoint, call, named);
        }
        if (name.equals(configuredName) && call.route().equals("agent/heartbeat")) {
            // The agent would maintain its node twice, and each time remove the services of the other.
            throw ConsulApiException.invalid(
                    "The namespace " + name + " is consul.namespace: omit it when you register with an agent");
        }
        int position = configured.operations().indexOf(endpoint);
        return use(
                name,
                call.request().method() == HttpMethod.GET,
                namespace -> namespace.serve(namespace.operations().get(position), call, named));
    }

    /**
     * Runs a task in a namespace, which stays open until the task has completed.
     *
     * @param limited true to fail if too many empty namespaces are in use. Writes are exempt, because they end soon
     */
    <T> CompletableFuture<T> use(String name, boolean limited, Function<ConsulNamespace, CompletableFuture<T>> task) {
        if (name.equals(configuredName)) {
            return task.apply(configured);
        }
        Open open = acquire(name, limited);
        return CompletableFuture.completedFuture(open.api)
                .thenCompose(task)
                .whenComplete((result, failure) -> release(open));
    }

    /** Opens a namespace that has Consul's services, nodes or sessions. */
    synchronized void onData(String name) {
        if (!name.equals(configuredName)) {
            Open open = open(name);
            open.used = true;
            open.api.build();
        }
    }

    @Override
    public boolean accepts(ChangeSet set) {
        for (InstanceChange change : set.changes()) {
            if (!change.key().service().namespace().equals(configuredName)
                    && findOtherNamespace(change.after()).isPresent()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void onChanges(List<ChangeSet> sets, CatalogView view) {
        sets.forEach(set -> set.changes()
                .forEach(change -> findOtherNamespace(change.after()).ifPresent(this::onData)));
    }

    @Override
    public void onReset(CatalogView view) {
        view.namespaces()
                .filter(name -> !name.equals(configuredName))
                .flatMap(name -> view
                        .instances(name)
                        .filter(ConsulNamespaces::isConsuls)
                        .findFirst()
                        .flatMap(this::findOtherNamespace)
                        .stream())
                .forEach(this::onData);
    }

    /** Returns the namespace of a Consul service or node, unless it is the configured one. */
    private Optional<String> findOtherNamespace(@Nullable InstanceView instance) {
        if (instance == null || !isConsuls(instance)) {
            return Optional.empty();
        }
        InstanceSpec spec = instance.instance().spec();
        return ConsulOriginFields.findNamespaceOfNode(spec)
                .or(() -> Optional.of(spec.key().service().namespace()))
                .filter(name -> !name.equals(configuredName));
    }

    private synchronized Open acquire(String name, boolean limited) {
        if (empty.get(name) == null && !others.containsKey(name) && isEmpty(name)) {
            if (!makeRoom() && limited) {
                throw new ConsulApiException(
                        429,
                        "Too many namespaces without services are being read on this node; the limit is " + MAX_EMPTY);
            }
            empty.put(name, open(name));
        }
        Open open = open(name);
        open.requests++;
        return open;
    }

    private synchronized void release(Open open) {
        open.requests--;
        open.used = true;
    }

    /** Closes the least recently used empty namespaces, until another one may be opened. Returns false if all are in use. */
    private boolean makeRoom() {
        Iterator<Map.Entry<String, Open>> eldest = empty.entrySet().iterator();
        while (empty.size() >= MAX_EMPTY && eldest.hasNext()) {
            Map.Entry<String, Open> next = eldest.next();
            if (!isEmpty(next.getKey())) {
                eldest.remove();
            } else if (next.getValue().requests == 0) {
                next.getValue().api.close();
                others.remove(next.getKey());
                eldest.remove();
            }
        }
        return empty.size() < MAX_EMPTY;
    }

    private Open open(String name) {
        Open open = others.get(name);
        if (open == null) {
            open = new Open(new ConsulNamespace(name, shared, Optional.empty(), this));
            others.put(name, open);
            open.api.start();
            if (stopped) {
                open.api.stop();
            }
            scheduleSweep();
        }
        return open;
    }

    private synchronized void sweep() {
        sweepScheduled = false;
        Map.copyOf(others).forEach((name, open) -> {
            if (!open.used && open.requests == 0 && isEmpty(name)) {
                open.api.close();
                others.remove(name);
                empty.remove(name);
            }
            open.used = false;
        });
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!sweepScheduled && !others.isEmpty()) {
            sweepScheduled = true;
            try {
                var unused = shared.index().schedule(this::sweep, IDLE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closed) {
                // The node is stopping.
            }
        }
    }

    private boolean isEmpty(String name) {
        CatalogView view = shared.node().operations().watches().now().view();
        return view.serviceKeys(name).findFirst().isEmpty()
                && view.serviceKeys(ConsulOriginFields.nodeNamespace(name))
                        .findFirst()
                        .isEmpty();
    }

    private static boolean isConsuls(InstanceView instance) {
        return instance.instance().spec().origin().protocol().equals(ConsulOriginFields.PROTOCOL);
    }
}
