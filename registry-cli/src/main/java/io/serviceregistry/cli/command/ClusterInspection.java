package io.serviceregistry.cli.command;

import io.serviceregistry.cli.cluster.ClusterCheck;
import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.cluster.NodeProbe;
import io.serviceregistry.cli.cluster.Seat;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.outcome.ErrorReport;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.NodeStatus;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Queries the status of every node of a cluster. Owns the client and the threads for these queries until it is closed. */
final class ClusterInspection implements AutoCloseable {
    private final RegistryClient client;
    private final ExecutorService executor;
    private final ClusterCheck check;
    private final Supplier<List<Seat>> seats;
    private final Map<String, String> handshakeFailures = new ConcurrentSkipListMap<>();

    private ClusterInspection(
            Session session, List<String> addresses, Credentials credentials, Supplier<List<Seat>> seats) {
        Duration limit =
                session.options().timeout(); // on a busy machine even a status request can take seconds
        this.client = session.connectToEach(addresses, credentials);
        this.executor = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "probe");
            thread.setDaemon(true);
            return thread;
        });
        this.check = new ClusterCheck(probe(client, limit), executor, session.clock(), limit);
        this.seats = seats;
    }

    /** Returns an inspector of the local cluster, which also rechecks the state of the node processes on every poll. */
    static ClusterInspection of(Session session, LocalCluster cluster) {
        Supplier<List<Seat>> seats = () -> cluster.processes().stream()
                .map(process -> new Seat(
                        process.node().id(),
                        process.node().grpcAddress(),
                        process.node().httpAddress(),
                        process.node().peerAddress(),
                        process.state(),
                        process.findRestarts().orElse(null)))
                .toList();
        List<String> addresses = seats.get().stream().map(Seat::grpc).toList();
        return new ClusterInspection(session, addresses, session.trust().of(cluster), seats);
    }

    /** Returns an inspector of any cluster. The member list is fetched from one of the given nodes. */
    static ClusterInspection of(Session session, List<String> addresses) {
        try (RegistryClient client = session.connect(addresses)) {
            List<Seat> seats = client.listMembers().members().stream()
                    .map(ClusterInspection::seat)
                    .toList();
            return new ClusterInspection(session, addresses, session.trust().of(addresses), () -> seats);
        }
    }

    /** Returns an inspector that uses the given address for each node id, instead of the address that the node advertises. */
    static ClusterInspection of(Session session, Map<String, String> addresses) {
        List<Seat> seats = new ArrayList<>();
        addresses.forEach((id, address) -> seats.add(new Seat(id, address, null, "", null, null)));
        return new ClusterInspection(
                session, List.copyOf(addresses.values()), session.trust().named(), () -> seats);
    }

    private static Seat seat(Member member) {
        String http = member.httpAddress().isEmpty() ? null : member.httpAddress();
        return new Seat(member.nodeId(), member.grpcAddress(), http, member.peerAddress(), null, null);
    }

    ClusterReport look() {
        return check.look(seats.get());
    }

    ClusterReport compare() {
        return check.compare(seats.get());
    }

    /** Returns the TLS errors of nodes that accepted a connection but were unreachable in the last poll. */
    List<String> handshakeFailures() {
        return List.copyOf(handshakeFailures.values());
    }

    @Override
    public void close() {
        executor.shutdownNow();
        client.close();
    }

    private NodeProbe probe(RegistryClient client, Duration limit) {
        return address -> {
            handshakeFailures.remove(address);
            if (!isListening(address, limit)) {
                return Optional.empty(); // fail fast; the client would keep retrying
            }
            try {
                return Optional.of(client.status(address));
            } catch (AccessRefusedException e) {
                throw e;
            } catch (RegistryException e) {
                if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                        .anyMatch(SSLException.class::isInstance)) {
                    handshakeFailures.put(address, ErrorReport.of(e).line());
                }
                return Optional.<NodeStatus>empty();
            }
        };
    }

    static boolean isListening(String address, Duration limit) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon).replaceAll("[\\[\\]]", "");
        try (Socket socket = new Socket()) {
            int port = Integer.parseInt(address.substring(colon + 1));
            // A timeout of zero would mean no timeout.
            socket.connect(new InetSocketAddress(host, port), (int)
                    Math.max(1, Math.min(limit.toMillis(), Integer.MAX_VALUE)));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
