package io.serviceregistry.node.mirror;

import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** The mirrors of this node: one for each mirrored namespace of each remote cluster. Thread-safe and non-blocking. */
public final class MirrorSet {
    private final Duration staleAfter;
    private final long maxLocalAgeMillis;
    private final Clock clock;
    private final Function<RemoteCluster, CompletableFuture<Optional<LinkFailure>>> checker;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** In failover order, and then by namespace. */
    private volatile List<NamespaceMirror> mirrors = List.of();

    /** Creates a set without mirrors. {@code checker} implements {@link #check}. */
    public MirrorSet(
            Duration staleAfter,
            long maxLocalAgeMillis,
            Clock clock,
            Function<RemoteCluster, CompletableFuture<Optional<LinkFailure>>> checker) {
        this.checker = checker;
        this.staleAfter = staleAfter;
        this.maxLocalAgeMillis = maxLocalAgeMillis;
        this.clock = clock;
    }

    /** Returns the age beyond which a mirror is stale. */
    public Duration staleAfter() {
        return staleAfter;
    }

    /** Returns the age of the local state beyond which failover prefers a fresh mirror. */
    public long maxLocalAgeMillis() {
        return maxLocalAgeMillis;
    }

    /** Returns the mirror of a namespace of a remote, or empty if the remote does not exist or does not mirror the namespace. */
    public Optional<NamespaceMirror> find(String remoteName, String namespace) {
        return mirrors.stream()
                .filter(mirror -> mirror.remoteName().equals(remoteName)
                        && mirror.namespace().equals(namespace))
                .findFirst();
    }

    /** Returns the mirrors of a namespace in failover order, including those that have never been synchronized. */
    public List<NamespaceMirror> of(String namespace) {
        return mirrors.stream()
                .filter(mirror -> mirror.namespace().equals(namespace))
                .toList();
    }

    /** Returns all mirrors, in failover order and then by namespace. */
    public List<NamespaceMirror> all() {
        return mirrors;
    }

    /**
     * Adds a listener that runs after a mirror was added, removed or first synchronized, became fresh or stale, or moved in the failover
     * order. It may also run without such a change, and on any thread. It must not block or throw.
     *
     * @return a task that removes the listener
     */
    public Runnable onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns the status of all mirrors, in the order of {@link #all}. */
    public List<MirrorReport> status() {
        return mirrors.stream().map(NamespaceMirror::report).toList();
    }

    /**
     * Reads from a remote with the given settings, and changes nothing. The future completes within ten seconds and never fails.
     *
     * @return the reason why the remote cannot be mirrored, or empty if it can
     */
    public CompletableFuture<Optional<LinkFailure>> check(RemoteCluster remote) {
        return checker.apply(remote);
    }

    /** Adds and removes mirrors so that they match the given remotes, which are in failover order. */
    public void configure(List<RemoteCluster> remotes) {
        synchronized (this) {
            List<NamespaceMirror> next = new ArrayList<>();
            for (RemoteCluster remote : remotes) {
                for (String namespace : remote.namespaces()) {
                    next.add(find(remote.name(), namespace)
                            .orElseGet(() -> new NamespaceMirror(
                                    remote.name(), namespace, staleAfter, clock, this::notifyListeners)));
                }
            }
            List<NamespaceMirror> previous = mirrors;
            mirrors = List.copyOf(next);
            previous.stream().filter(mirror -> !next.contains(mirror)).forEach(NamespaceMirror::remove);
        }
        notifyListeners();
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }
}
