package io.serviceregistry.node.link;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.LinkFailure.Kind;
import io.serviceregistry.node.mirror.MirrorImportException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Tests the settings of a link by reading every mirrored namespace, from all addresses at once. The settings pass if one address serves all
 * namespaces, because the other nodes of the remote may be down. Confined to the thread of the links.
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

    private final RemoteCluster remote;
    private final CompletableFuture<Optional<LinkFailure>> result;
    private final List<RemoteConnection> connections = new ArrayList<>();
    private final List<LinkFailure> failures = new ArrayList<>();
    private int attempts;

    LinkCheck(RemoteCluster remote, CompletableFuture<Optional<LinkFailure>> result) {
        this.remote = remote;
        this.result = result;
    }

    void start(LinkContext context, EventLoopGroup loop) {
        List<Boolean> certificates =
                RemoteConnection.canOfferCertificate(remote, context) ? List.of(false, true) : List.of(false);
        attempts = remote.addresses().size() * certificates.size();
        for (String address : remote.addresses()) {
            for (boolean withCertificate : certificates) {
                try {
                    RemoteConnection connection = new RemoteConnection(remote, address, withCertificate, context, loop);
                    connections.add(connection);
                    readAll(connection);
                } catch (MirrorImportException e) {
                    onFailure(e.failure());
                } catch (
                        RuntimeException
                                e) { // the settings come from a caller, which must not be able to stop the node
                    onFailure(new LinkFailure(Kind.PROTOCOL, "the settings cannot be used to call " + address));
                }
            }
        }
    }

    private void readAll(RemoteConnection connection) {
        // A remote that is only a home is read by clients, with their own tokens, so it only has to be reachable.
        boolean homeOnly = remote.namespaces().isEmpty();
        List<String> namespaces =
                homeOnly ? remote.homeNamespaces().stream().limit(1).toList() : remote.namespaces();
        List<CompletableFuture<Optional<LinkFailure>>> reads = new ArrayList<>();
        for (String namespace : namespaces) {
            CompletableFuture<Optional<LinkFailure>> read = new CompletableFuture<>();
            reads.add(read);
            connection.read(
                    namespace,
                    position -> read.complete(Optional.empty()),
                    failure -> read.complete(Optional.of(failure).filter(it -> !(homeOnly && isDenial(it)))));
        }
        var unused = CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> reads.stream()
                        .flatMap(read -> read.join().stream())
                        .findFirst()
                        .ifPresentOrElse(this::onFailure, () -> finish(Optional.empty())));
    }

    private void onFailure(LinkFailure failure) {
        failures.add(failure);
        if (failures.size() == attempts) {
            finish(failures.stream().min(Comparator.comparingInt(each -> RELEVANCE.indexOf(each.kind()))));
        }
    }

    private void finish(Optional<LinkFailure> failure) {
        connections.forEach(RemoteConnection::close);
        result.complete(failure);
    }

    private static boolean isDenial(LinkFailure failure) {
        return failure.kind() == Kind.UNAUTHENTICATED || failure.kind() == Kind.PERMISSION_DENIED;
    }
}
