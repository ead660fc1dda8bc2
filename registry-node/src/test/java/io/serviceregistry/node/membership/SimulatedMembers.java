package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeAddresses;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.Electorate;
import io.serviceregistry.node.replication.Peers;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.testkit.LoggedRegistry;
import io.serviceregistry.node.testkit.ManualConsensus;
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

/** An in-memory cluster that implements the dependencies of {@link ClusterChanges}. Every call completes immediately. */
final class SimulatedMembers implements Electorate, Introductions, Peers {
    static final long TERM = 7;

    final ClusterConfig configured;
    /** The invitations and voter changes so far. */
    final List<String> steps = new ArrayList<>();

    final Set<String> down = new HashSet<>();
    /** The terms of the nodes that run Raft. */
    final Map<String, Long> terms = new HashMap<>();

    Runnable afterNextChange = () -> {};

    private final Map<String, Membership> nodes = new HashMap<>();
    private final List<String> ids;
    private List<Member> voters;

    SimulatedMembers(int size) {
        ids = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        voters = ids.stream().map(SimulatedMembers::member).toList();
        configured = new ClusterConfig("test", voters);
        Map<String, String> founders = new HashMap<>();
        ids.forEach(id -> founders.put(id, id + "-first"));
        ids.forEach(id -> install(id, MembershipRecord.fresh(id + "-first").founding(founders)));
        ids.forEach(id -> terms.put(id, TERM));
    }

    private static Member member(String id) {
        return new Member(id, NodeAddresses.parse(port -> switch (port) {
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
        nodes.put(id, new Membership(id, ids, new MembershipStore() {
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

    Membership node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    ClusterChanges leader(String id) {
        AddressBook book = new AddressBook(id, new AddressStore() {
            @Override
            public Collection<AddressEntry> load() {
                return configured.members().stream()
                        .map(member -> new AddressEntry(member.id(), 1, member.addresses()))
                        .toList();
            }

            @Override
            public void keep(Collection<AddressEntry> entries) {}
        });
        return new ClusterChanges(
                new MemberRoster(configured, this::members),
                new ManualConsensus(id, ids.toArray(String[]::new)).leads(TERM),
                this,
                this,
                node(id),
                addresses -> this,
                book,
                new Views(new CatalogView(LoggedRegistry.started().image()), Runnable::run));
    }

    @Override
    public List<Member> members() {
        return voters;
    }

    @Override
    public CompletableFuture<Void> changeVoters(Collection<Member> present, Collection<Member> next) {
        voters = List.copyOf(next);
        steps.add("voters " + voters.stream().map(Member::id).toList());
        afterNextChange.run();
        afterNextChange = () -> {};
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Standing> introduce(String nodeId, Duration timeout) {
        return down.contains(nodeId)
                ? noResponse()
                : CompletableFuture.completedFuture(node(nodeId).standing());
    }

    @Override
    public CompletableFuture<Integer> supportedLevel(String nodeId, Duration timeout) {
        return CompletableFuture.completedFuture(Integer.MAX_VALUE);
    }

    @Override
    public CompletableFuture<Void> invite(
            String nodeId, String incarnation, Map<String, String> founders, boolean replacement, Duration timeout) {
        try {
            node(nodeId).accept(incarnation, founders, replacement);
        } catch (InviteRefusedException | IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        steps.add("invite " + nodeId);
        terms.put(nodeId, TERM);
        return CompletableFuture.completedFuture(null);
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
    public CompletableFuture<ReadIndexAnswer> readIndex(String nodeId, long term, Duration timeout) {
        return noResponse();
    }

    @Override
    public CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout) {
        return noResponse();
    }

    @Override
    public void membersMoved() {}

    @Override
    public void stand(boolean stands) {}

    @Override
    public void close() {}

    private static <T> CompletableFuture<T> noResponse() {
        return CompletableFuture.failedFuture(new IOException("no response"));
    }
}
