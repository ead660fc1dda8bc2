package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.cluster.ClusterStatusCollector;
import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.MemberDescriptor;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.command.common.CliCredentials;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.StatusResponse;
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
import org.jspecify.annotations.Nullable;

/** Queries the status of every node of a cluster. Owns the client and the threads for these queries until it is closed. */
final class ClusterInspector implements AutoCloseable {
    private final RegistryClient client;
    private final Duration timeout;
    private final ExecutorService executor;
    private final ClusterStatusCollector check;
    private final Supplier<List<MemberDescriptor>> targets;
    private final Supplier<List<MemberDescriptor>> localReplicas;

    /** Fetches the status of the members through a read replica, which does not reveal their addresses. */
    private final @Nullable RegistryClient relay;

    private final Map<String, String> handshakeFailures = new ConcurrentSkipListMap<>();

    private ClusterInspector(
            CliInvocationContext session,
            List<String> addresses,
            CliCredentials credentials,
            Supplier<List<MemberDescriptor>> targets,
            Supplier<List<MemberDescriptor>> localReplicas,
            @Nullable RegistryClient relay) {
        this.timeout = session.options().timeout(); // on a busy machine even a status request can take seconds
        this.client = session.connectToEach(addresses, credentials);
        this.executor = Executors.newCachedThreadPool(
                Thread.ofPlatform().name("probe").daemon().factory());
        this.check = new ClusterStatusCollector(this::fetch, executor, session.clock(), timeout);
        this.targets = targets;
        this.localReplicas = localReplicas;
        this.relay = relay;
    }

    /** Returns an inspector of the local cluster, which also rechecks the state of the node processes on every poll. */
    static ClusterInspector of(CliInvocationContext session, LocalCluster cluster) {

        return new ClusterInspector(
                session,
                cluster.spec().grpcAddresses(),
                session.credentialsResolver().of(cluster),
                () -> describe(cluster, cluster.spec().nodes()),
                () -> describe(cluster, cluster.spec().replicas()),
                null);
    }

    /** Returns an inspector of any cluster. The member list is fetched from one of the given nodes. */
    static ClusterInspector of(CliInvocationContext session, List<String> addresses) {
        try (RegistryClient client = session.connect(addresses)) {
            List<Member> members = AdminCalls.of(client)
                    .call(AdminServiceGrpc.getListMembersMethod())
                    .getMembersList();
            RejectedMembers.printReasons(session, members);
            List<MemberDescriptor> targets =
                    members.stream().map(ClusterInspector::target).toList();
            boolean fromReplica =
                    members.stream().anyMatch(member -> member.getGrpcAddress().isEmpty());
            return new ClusterInspector(
                    session,
                    addresses,
                    session.credentialsResolver().of(addresses),
                    () -> targets,
                    List::of,
                    fromReplica ? session.connect(addresses) : null);
        }
    }

    /** Returns an inspector that uses the given address for each node id, instead of the address that the node advertises. */
    static ClusterInspector of(CliInvocationContext session, Map<String, String> addresses) {
        List<MemberDescriptor> targets = new ArrayList<>();
        addresses.forEach((id, address) -> targets.add(new MemberDescriptor(id, address, null, "", null, null)));
        return new ClusterInspector(
                session,
                List.copyOf(addresses.values()),
                session.credentialsResolver().explicit(),
                () -> targets,
                List::of,
                null);
    }

    private static List<MemberDescriptor> describe(LocalCluster cluster, List<LocalNode> nodes) {
        return nodes.stream()
                .map(node -> new MemberDescriptor(
                        node.reportedId(),
                        node.grpcAddress(),
                        node.httpAddress(),
                        node.isReplica() ? "" : node.peerAddress(),
                        cluster.process(node).state(),
                        cluster.process(node).findSupervisorState().orElse(null)))
                .toList();
    }

    private static MemberDescriptor target(Member member) {
        String http = member.getHttpAddress().isEmpty() ? null : member.getHttpAddress();
        return new MemberDescriptor(
                member.getNodeId(), member.getGrpcAddress(), http, member.getPeerAddress(), null, null);
    }

    ClusterStatusReport poll() {
        return check.collect(targets.get()).withLocalReplicas(localReplicas.get());
    }

    ClusterStatusReport compare() {
        return check.compare(targets.get()).withLocalReplicas(localReplicas.get());
    }

    /** Returns the address of a healthy node of the report if its cluster now has other members than the report. */
    Optional<String> findNodeWithOtherMembers(ClusterStatusReport report) {
        List<String> ids =
                report.members().stream().map(MemberStatusReport::id).sorted().toList();
        return report.members().stream()
                .filter(MemberStatusReport::healthy)
                .map(member -> member.descriptor().grpc())
                .findFirst()
                .filter(address -> !findMemberIds(address).orElse(ids).equals(ids));
    }

    private Optional<List<String>> findMemberIds(String address) {
        try {
            var listed = AdminCalls.of(client).at(address).call(AdminServiceGrpc.getListMembersMethod());
            return Optional.of(listed.getMembersList().stream()
                    .map(Member::getNodeId)
                    .sorted()
                    .toList());
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }

    /** Returns true if the node at this address reports that it is ready. */
    boolean isReady(String address) {
        return probe(address).filter(StatusResponse::getReady).isPresent();
    }

    /** Returns the TLS errors of nodes that accepted a connection but were unreachable in the last poll. */
    List<String> handshakeFailures() {
        return List.copyOf(handshakeFailures.values());
    }

    @Override
    public void close() {
        executor.shutdownNow();
        client.close();
        if (relay != null) {
            relay.close();
        }
    }

    private Optional<StatusResponse> fetch(MemberDescriptor member) {
        if (relay == null) {
            return probe(member.grpc());
        }
        try {
            return AdminCalls.of(relay).call(AdminServiceGrpc.getListMembersMethod()).getMembersList().stream()
                    .filter(listed -> listed.getNodeId().equals(member.id()))
                    .filter(listed -> RejectedMembers.findReason(listed).isEmpty())
                    .findAny()
                    .filter(Member::hasStatus)
                    .map(Member::getStatus);
        } catch (AccessRefusedException e) {
            throw e;
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }

    private Optional<StatusResponse> probe(String address) {
        handshakeFailures.remove(address);
        if (!isListening(address, timeout)) {
            return Optional.empty(); // fail fast; the client would keep retrying
        }
        try {
            return Optional.of(AdminCalls.of(client).at(address).call(AdminServiceGrpc.getStatusMethod()));
        } catch (AccessRefusedException e) {
            throw e;
        } catch (RegistryException e) {
            if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .anyMatch(SSLException.class::isInstance)) {
                handshakeFailures.put(address, CliErrorReport.of(e).line());
            }
            return Optional.empty();
        }
    }

    static boolean isListening(String address, Duration timeout) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon).replaceAll("[\\[\\]]", "");
        try (Socket socket = new Socket()) {
            int port = Integer.parseInt(address.substring(colon + 1));
            // A timeout of zero would mean no timeout.
            socket.connect(new InetSocketAddress(host, port), (int)
                    Math.max(1, Math.min(timeout.toMillis(), Integer.MAX_VALUE)));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
