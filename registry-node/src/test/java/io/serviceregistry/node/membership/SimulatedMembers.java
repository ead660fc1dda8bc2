package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.membership.address.AddressBook;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.node.membership.address.AddressBookStore;
import io.serviceregistry.node.replication.ConsensusControl;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** An in-memory cluster that implements the dependencies of {@link MembershipChanger}. Every call completes immediately. */
final class SimulatedMembers implements ConsensusControl, MembershipClient, PeerTransport {
    static final long TERM = 7;

    final ClusterConfig configured;
    /** The invitations and voter changes so far. */
    final List<String> steps = new ArrayList<>();

    final Set<String> down = new HashSet<>();
    /** The terms of the nodes that run Raft. */
    final Map<String, Long> terms = new HashMap<>();

    final StateMachineDriver registry = StateMachineDriver.started();

    long supportedDataBytes;
    Runnable afterNextChange = () -> {};

    private final Map<String, LocalMembership> nodes = new HashMap<>();
    private final List<String> ids;
    private List<ClusterMember> voters;

    SimulatedMembers(int size) {
        ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        voters = ids.stream().map(SimulatedMembers::member).toList();
        configured = new ClusterConfig("test", voters);
        Map<String, String> founders = new HashMap<>();
        ids.forEach(id -> founders.put(id, id + "-first"));
        ids.forEach(id -> install(id, MembershipRecord.fresh(id + "-first").asBootstrapNode(founders)));
        ids.forEach(id -> terms.put(id, TERM));
    }

    private static ClusterMember member(String id) {
        return new ClusterMember(id, NodeAddresses.parse(port -> switch (port) {
            case GRPC -> id + ":1";
            case PEER -> id + ":2";
            case RAFT -> id + ":3";
            default -> id + ':' + (10 + port.ordinal());
        }));
    }

    void wipe(String id) {
        install(id, MembershipRecord.fresh(id + "-second"));
    }

    /** Restarts a node on another data directory. */
    void install(String id, MembershipRecord first) {
        terms.remove(id);
        nodes.put(id, new LocalMembership(id, ids, new MembershipStore() {
            private MembershipRecord record = first;

            @Override
            public MembershipRecord current() {
                return record;
            }

            @Override
            public void write(MembershipRecord next) {
                record = next;
            }
        }));
    }

    LocalMembership node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    MembershipChanger leader(String id) {
        AddressBook book = new AddressBook(id, new AddressBookStore() {
            @Override
            public Collection<AddressBookEntry> load() {
                return configured.members().stream()
                        .map(member -> new AddressBookEntry(member.id(), 1, member.addresses()))
                        .toList();
            }

            @Override
            public void save(Collection<AddressBookEntry> entries) {}
        });
        ManualConsensus consensus = new ManualConsensus(id, ids.toArray(String[]::new)).becomeLeader(TERM);
        return new MembershipChanger(
                new RaftTopology(configured, this::members),
                consensus,
                this,
                this,
                node(id),
                addresses -> this,
                book,
                new ViewPublisher(new CatalogView(registry.image()), Runnable::run),
                consensus::commitIndex);
    }

    @Override
    public List<ClusterMember> members() {
        return voters;
    }

    @Override
    public CompletableFuture<Void> changeVoters(Collection<ClusterMember> present, Collection<ClusterMember> next) {
        voters = List.copyOf(next);
        steps.add("voters " + voters.stream().map(ClusterMember::id).toList());
        afterNextChange.run();
        afterNextChange = () -> {};
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<MembershipInfo> fetchInfo(String nodeId, Duration timeout) {
        return down.contains(nodeId)
                ? noResponse()
                : CompletableFuture.completedFuture(node(nodeId).info());
    }

    @Override
    public CompletableFuture<Capabilities> capabilities(String nodeId, Duration timeout) {
        return CompletableFuture.completedFuture(new Capabilities(Integer.MAX_VALUE, supportedDataBytes));
    }

    @Override
    public CompletableFuture<Long> invite(
            String nodeId,
            String incarnation,
            Map<String, String> founders,
            boolean replacement,
            long joinIndex,
            Duration timeout) {
        try {
            node(nodeId).accept(incarnation, founders, replacement, joinIndex);
        } catch (InviteRejectedException | IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        steps.add("invite " + nodeId);
        terms.put(nodeId, TERM);
        return CompletableFuture.completedFuture(node(nodeId).voterId().joinIndex());
    }

    @Override
    public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
        Long term = terms.get(nodeId);
        return term == null || down.contains(nodeId) ? noResponse() : CompletableFuture.completedFuture(term);
    }

    @Override
    public CompletableFuture<List<String>> voters(String nodeId, Duration timeout) {
        return noResponse();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(Optional<String> target, Duration timeout) {
        return noResponse();
    }

    @Override
    public CompletableFuture<List<ForwardedOutcome>> forward(
            String nodeId, List<ForwardedCommand> commands, Duration timeout) {
        return noResponse();
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout) {
        return noResponse();
    }

    @Override
    public CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout) {
        return noResponse();
    }

    @Override
    public void onAddressChange() {}

    @Override
    public void setElectable(boolean stands) {}

    @Override
    public void close() {}

    private static <T> CompletableFuture<T> noResponse() {
        return CompletableFuture.failedFuture(new IOException("no response"));
    }
}
