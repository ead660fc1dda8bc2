package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.node.raft.storage.SnapshotPreload;
import io.serviceregistry.node.replication.ApplyListener;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualStateVerifier;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** A real Raft member with a real state machine, but without a write path or protocol servers. Thread-safe. */
final class TestRaftMember implements AutoCloseable {
    private final RatisNode node;
    private volatile boolean notifiedReady;
    private final ViewPublisher views;
    private final ScheduledExecutorService timer = daemonTimer();
    private final ExecutorService background = Executors.newCachedThreadPool(TestRaftMember::daemon);
    private final ExecutorService requests = Executors.newSingleThreadExecutor(TestRaftMember::daemon);
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private final Map<String, String> moved = new ConcurrentHashMap<>();

    /** Starts an initial voter. The interceptors see the calls of other members, and the last one runs first. */
    TestRaftMember(RaftSettings settings, List<? extends ServerInterceptor> interceptors) {
        this(settings, settings.members(), interceptors);
    }

    /** Starts a member with the given initial voters, which are empty if it joins the group later. */
    TestRaftMember(
            RaftSettings settings, List<ClusterMember> initialVoters, List<? extends ServerInterceptor> interceptors) {
        this(settings, initialVoters, interceptors, RatisProperties.of(settings));
    }

    /** Starts a member with custom Ratis properties. */
    TestRaftMember(
            RaftSettings settings,
            List<ClusterMember> initialVoters,
            List<? extends ServerInterceptor> interceptors,
            RaftProperties properties) {
        this(settings, initialVoters, interceptors, properties, new SystemClock(), LogEntryTransformer.IDENTITY, true);
    }

    /** Starts an initial voter whose election timer uses the given clock. */
    TestRaftMember(RaftSettings settings, RaftProperties properties, Clock clock) {
        this(
                settings,
                settings.members(),
                RatisNode.guards(settings.nodeId()),
                properties,
                clock,
                LogEntryTransformer.IDENTITY,
                true);
    }

    private TestRaftMember(
            RaftSettings settings,
            List<ClusterMember> initialVoters,
            List<? extends ServerInterceptor> interceptors,
            RaftProperties properties,
            Clock clock,
            LogEntryTransformer transformer,
            boolean start) {
        this.views = new ViewPublisher(new CatalogView(new RegistryState(StateImage.empty()).image()), background);
        try {
            this.node = new RatisNode(
                    settings,
                    new RaftDependencies(
                            new LogApplier(
                                    views,
                                    new RecordingListener(),
                                    ManualStateVerifier.alwaysVerified(),
                                    FeatureLevel.NEWEST),
                            (kind, what, cause) -> faults.add(settings.nodeId() + ": " + what + ": " + cause),
                            member -> Optional.ofNullable(moved.get(member)),
                            PlaintextFixtures.TLS,
                            IdentityCheck.NONE,
                            PlaintextFixtures.quotas().raft(),
                            clock,
                            timer,
                            background,
                            requests,
                            SnapshotPreload.none()),
                    initialVoters,
                    interceptors,
                    properties,
                    transformer);
            if (start) {
                node.start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates a member without starting it. */
    static TestRaftMember notStarted(RaftSettings settings) {
        return new TestRaftMember(
                settings,
                settings.members(),
                List.of(),
                RatisProperties.of(settings),
                new SystemClock(),
                LogEntryTransformer.IDENTITY,
                false);
    }

    /** Starts an initial voter whose role changes only through {@link #becomeLeader} or a leadership transfer. */
    static TestRaftMember withManualElections(RaftSettings settings, List<? extends ServerInterceptor> interceptors) {
        return withManualElections(settings, settings.members(), interceptors);
    }

    /** Starts a member with the given initial voters and without election timers. */
    static TestRaftMember withManualElections(
            RaftSettings settings, List<ClusterMember> initialVoters, List<? extends ServerInterceptor> interceptors) {
        return new TestRaftMember(
                ManualElections.withoutPromptElection(settings),
                initialVoters,
                interceptors,
                ManualElections.withoutRatisTimer(settings));
    }

    /** Starts an initial voter without election timers, whose apply thread passes {@code beforeApply} for each entry. */
    static TestRaftMember withPausableApply(RaftSettings settings, Clock clock, ThreadPausePoint beforeApply) {
        return new TestRaftMember(
                ManualElections.withoutPromptElection(settings),
                settings.members(),
                RatisNode.guards(settings.nodeId()),
                ManualElections.withoutRatisTimer(settings),
                clock,
                (term, entry) -> {
                    beforeApply.pauseIfArmed();
                    return entry;
                },
                true);
    }

    /** Triggers elections until this member is a ready leader. No other member may be the leader. */
    void becomeLeader() {
        await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            ManualElections.triggerElection(node);
            assertThat(isReadyLeader()).as("%s", this).isTrue();
        });
    }

    private static ScheduledExecutorService daemonTimer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, TestRaftMember::daemon);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "member");
        thread.setDaemon(true);
        return thread;
    }

    ConsensusView consensus() {
        return node.consensus();
    }

    Replicator replicator() {
        return node.replicator();
    }

    ViewPublisher views() {
        return views;
    }

    ScheduledExecutorService timer() {
        return timer;
    }

    ExecutorService background() {
        return background;
    }

    RatisNode node() {
        return node;
    }

    /** Returns the fatal errors that this member has reported. */
    List<String> faults() {
        return List.copyOf(faults);
    }

    /** Returns whether Ratis has closed this member, which would make a real node exit. */
    boolean isClosed() {
        return !node.isAlive();
    }

    /** Returns whether this member was ever notified that it is ready as the leader. */
    boolean wasNotifiedReady() {
        return notifiedReady;
    }

    /** Returns whether this member is the leader and accepts proposals. */
    boolean isReadyLeader() {
        return consensus().isLeaderReady();
    }

    /** Proposes one command in an entry of its own. */
    CompletableFuture<CommandResult> propose(Command command) {
        return replicator()
                .propose(new LogEntry(
                        consensus().term(),
                        views.current().image().timeMillis() + 1,
                        List.of(LoggedCommand.internal(command))))
                .thenApply(results -> results.get(0));
    }

    /** Returns whether the instance "service/instance" is registered in this member's applied state. */
    boolean hasInstance(String path) {
        return views.current().find(Fixtures.key(path)).isPresent();
    }

    /** Notifies this member of another member's new address. */
    void updateAddress(String memberId, String address) {
        moved.put(memberId, address);
        node.onAddressChange();
    }

    CompletableFuture<Void> transferLeadership(String nodeId, Duration timeout) {
        return node.transferLeadership(Optional.of(nodeId), timeout);
    }

    /** Describes the member's Raft state for assertion failures. */
    @Override
    public String toString() {
        ConsensusView view = consensus();
        return view.nodeId() + " is " + view.role() + " in term " + view.term() + " and has applied "
                + view.appliedIndex() + ", leader " + view.leaderId().orElse("unknown") + ", faults " + faults;
    }

    @Override
    public void close() {
        try {
            node.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            timer.shutdownNow();
            background.shutdownNow();
            requests.shutdownNow();
        }
    }

    /** Records whether the member was notified that it is ready as the leader. */
    private final class RecordingListener implements ApplyListener {
        /** Checks that a change is visible in the current view before listeners are notified. */
        @Override
        public void onChanges(List<ChangeSet> changes) {
            long seen = views.current().image().revision();
            long notified = changes.get(changes.size() - 1).revision();
            if (seen < notified) {
                faults.add("told of revision " + notified + ", and revision " + seen + " is published");
            }
        }

        @Override
        public void onRestore(CatalogView view) {}

        @Override
        public void onLeaderChange(String leaderId) {}

        @Override
        public void onLeaderReady() {
            notifiedReady = true;
        }
    }
}
