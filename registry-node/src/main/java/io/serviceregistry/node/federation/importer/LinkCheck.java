package io.serviceregistry.node.federation.importer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.internal.AddressOrder;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.HomeMove;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.LinkFailure.Kind;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.RemotePosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tests a change of a link before it is proposed. A test reads from all addresses of the remote at once, and passes if it passes at one
 * address, because the other nodes may be down. Confined to the thread of the links.
 */
final class LinkCheck {
    /** The kinds of failure, starting with those that show how far a call got and so are the most useful to report. */
    private static final List<Kind> RELEVANCE = List.of(
            Kind.PERMISSION_DENIED,
            Kind.UNAUTHENTICATED,
            Kind.REMOTE_UNAVAILABLE,
            Kind.PROTOCOL,
            Kind.TLS,
            Kind.UNREACHABLE);

    private static final Optional<LinkFailure> PASSED = Optional.empty();

    /** Tests one namespace at one address, and reports the result once. */
    private interface Probe {
        void run(RemoteConnection connection, String namespace, Consumer<Optional<LinkFailure>> result);
    }

    private final LinkContext context;
    private final EventLoopGroup loop;

    LinkCheck(LinkContext context, EventLoopGroup loop) {
        this.context = context;
        this.loop = loop;
    }

    /** Returns the reason why the mirrored namespaces cannot be read with the given settings, or empty if they can. */
    CompletableFuture<Optional<LinkFailure>> checkSettings(RemoteCluster remote) {
        // A remote that is only a home is read by clients, with their own tokens, so it only has to be reachable.
        boolean homeOnly = remote.namespaces().isEmpty();
        return atAnyAddress(
                remote,
                homeOnly ? remote.homeNamespaces().stream().limit(1).toList() : remote.namespaces(),
                (connection, namespace, result) -> connection.read(
                        namespace,
                        position -> result.accept(PASSED),
                        // The new home of a namespace rejects it until the old home has given it up.
                        wrongCluster -> result.accept(
                                remote.homeNamespaces().contains(namespace) ? PASSED : Optional.of(wrongCluster)),
                        failure -> result.accept(homeOnly && failure.isDenial() ? PASSED : Optional.of(failure))));
    }

    /** Returns the reason why the old home may still accept a namespace that moves, or empty if it has given up all of them. */
    CompletableFuture<Optional<LinkFailure>> checkMove(HomeMove move) {
        RemoteCluster oldHome = move.oldHome();
        // The position is absent if the token does not cover the namespace.
        SortedMap<String, Optional<RemotePosition>> accepted = new TreeMap<>();
        Probe probe = (connection, namespace, result) -> connection.read(
                namespace,
                position -> {
                    accepted.put(namespace, Optional.of(position));
                    result.accept(PASSED);
                },
                wrongCluster -> result.accept(PASSED),
                failure -> {
                    // Only the home checks the permissions of an authenticated caller.
                    if (failure.kind() == Kind.PERMISSION_DENIED
                            && !oldHome.token().isEmpty()) {
                        accepted.putIfAbsent(namespace, Optional.empty());
                        result.accept(PASSED);
                    } else {
                        result.accept(Optional.of(failure));
                    }
                });
        List<String> namespaces = Stream.concat(move.removed().stream(), move.readdressed().stream())
                .toList();
        return atAnyAddress(oldHome, namespaces, probe)
                .thenCompose(failure -> failure.isPresent() || accepted.isEmpty()
                        ? completedFuture(failure)
                        : checkAccepted(move, accepted));
    }

    /** Passes the namespaces that a remote has taken over to {@code onAdopted}, or returns the reason why they cannot be read. */
    CompletableFuture<Optional<LinkFailure>> readAdopted(RemoteCluster remote, Consumer<AdoptionReport> onAdopted) {
        List<String> any = Stream.concat(remote.namespaces().stream(), remote.homeNamespaces().stream())
                .limit(1)
                .toList();
        return atAnyAddress(
                remote,
                any,
                (connection, namespace, result) -> connection.readAdopted(
                        namespace,
                        onAdopted.andThen(report -> result.accept(PASSED)),
                        failure -> result.accept(Optional.of(failure))));
    }

    /** Fails a move of namespaces that the old home still accepts, unless the link only gets new addresses of that same cluster. */
    private CompletableFuture<Optional<LinkFailure>> checkAccepted(
            HomeMove move, SortedMap<String, Optional<RemotePosition>> accepted) {
        Optional<String> removed =
                move.removed().stream().filter(accepted::containsKey).findFirst();
        String namespace = removed.orElseGet(accepted::firstKey);
        Optional<LinkFailure> stillHome = Optional.of(new LinkFailure(
                Kind.PROTOCOL,
                "it is still the home of the namespace " + namespace
                        + "; set the new home there first, with \"registryctl federation connect --home\""));
        RemoteCluster replacement = move.replacement();
        RemotePosition old = accepted.getOrDefault(namespace, Optional.empty()).orElse(null);
        if (removed.isPresent() || replacement == null || old == null) {
            return completedFuture(stillHome);
        }
        return atAnyAddress(
                replacement,
                List.of(namespace),
                (connection, same, result) -> connection.read(
                        same,
                        position -> result.accept(old.isSameCluster(position) ? PASSED : stillHome),
                        wrongCluster -> result.accept(stillHome),
                        failure -> result.accept(Optional.of(failure))));
    }

    /** Returns empty once all namespaces have passed at one address, or the most relevant failure once all addresses have failed. */
    private CompletableFuture<Optional<LinkFailure>> atAnyAddress(
            RemoteCluster remote, List<String> namespaces, Probe probe) {
        List<Boolean> certificates =
                RemoteConnection.canOfferCertificate(remote, context) ? List.of(false, true) : List.of(false);
        CompletableFuture<Optional<LinkFailure>> result = new CompletableFuture<>();
        List<RemoteConnection> connections = new ArrayList<>();
        List<LinkFailure> failures = new ArrayList<>();
        Consumer<LinkFailure> onFailure = failure -> {
            failures.add(failure);
            if (failures.size() == remote.addresses().size() * certificates.size()) {
                result.complete(failures.stream().min(Comparator.comparingInt(each -> RELEVANCE.indexOf(each.kind()))));
            }
        };
        for (String address : remote.addresses()) {
            for (boolean withCertificate : certificates) {
                try {
                    RemoteConnection connection =
                            new RemoteConnection(remote, address, new AddressOrder(), withCertificate, context, loop);
                    connections.add(connection);
                    var unused = probeAll(connection, namespaces, probe)
                            .thenAccept(failure -> failure.ifPresentOrElse(onFailure, () -> result.complete(PASSED)));
                } catch (MirrorImportException e) {
                    onFailure.accept(e.failure());
                } catch (RuntimeException e) {
                    // The settings come from a caller, which must not be able to stop the node.
                    onFailure.accept(new LinkFailure(Kind.PROTOCOL, "the settings cannot be used to call " + address));
                }
            }
        }
        return result.whenComplete((failure, error) -> connections.forEach(RemoteConnection::close));
    }

    private static CompletableFuture<Optional<LinkFailure>> probeAll(
            RemoteConnection connection, List<String> namespaces, Probe probe) {
        List<CompletableFuture<Optional<LinkFailure>>> reads = new ArrayList<>();
        for (String namespace : namespaces) {
            CompletableFuture<Optional<LinkFailure>> read = new CompletableFuture<>();
            reads.add(read);
            probe.run(connection, namespace, read::complete);
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        reads.stream().flatMap(read -> read.join().stream()).findFirst());
    }
}
