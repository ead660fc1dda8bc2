package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ApplyListener;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualJudge;
import io.serviceregistry.node.testkit.Plaintext;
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
final class RaftMember implements AutoCloseable {
    private final RatisNode node;
    private volatile boolean toldReady;
    private final Views views;
    private final ScheduledExecutorService timer = daemonTimer();
    private final ExecutorService background = Executors.newCachedThreadPool(RaftMember::daemon);
    private final ExecutorService requests = Executors.newSingleThreadExecutor(RaftMember::daemon);
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private final Map<String, String> moved = new ConcurrentHashMap<>();

    /** Starts an initial voter. The interceptors see the calls of other members, and the last one runs first. */
    RaftMember(RaftSettings settings, List<? extends ServerInterceptor> interceptors) {
        this(settings, settings.members(), interceptors);
    }

    /** Starts a member with the given initial voters, which are empty if it joins the group later. */
    RaftMember(RaftSettings settings, List<Member> firstVoters, List<? extends ServerInterceptor> interceptors) {
        this(settings, firstVoters, interceptors, RatisProperties.of(settings));
    }

    /** Starts a member with custom Ratis properties. */
    RaftMember(
            RaftSettings settings,
            List<Member> firstVoters,
            List<? extends ServerInterceptor> interceptors,
            RaftProperties properties) {
        this(settings, firstVoters, interceptors, properties, new SystemClock(), true);
    }

    /** Starts an initial voter whose election timer uses the given clock. */
    RaftMember(RaftSettings settings, RaftProperties properties, Clock clock) {
        this(settings, settings.members(), RatisNode.guards(settings.nodeId()), properties, clock, true);
    }

    private RaftMember(
            RaftSettings settings,
            List<Member> firstVoters,
            List<? extends ServerInterceptor> interceptors,
            RaftProperties properties,
            Clock clock,
            boolean start) {
        this.views = new Views(new CatalogView(new RegistryState(StateImage.empty()).image()), background);
        try {
            this.node = new RatisNode(
                    settings,
                    new RaftSurroundings(
                            new LogApplier(views, new Ears(), ManualJudge.content(), FeatureLevel.NEWEST),
                            (kind, what, cause) -> faults.add(settings.nodeId() + ": " + what + ": " + cause),
                            member -> Optional.ofNullable(moved.get(member)),
                            Plaintext.TLS,
                            Plaintext.rooms().raft(),
                            clock,
                            timer,
                            background,
                            requests,
                            SnapshotPreload.none()),
                    firstVoters,
                    interceptors,
                    properties,
                    EntryReading.AS_LOGGED);
            if (start) {
                node.start();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates a member without starting it. */
    static RaftMember notStarted(RaftSettings settings) {
        return new RaftMember(
                settings, settings.members(), List.of(), RatisProperties.of(settings), new SystemClock(), false);
    }

    /** Starts an initial voter whose role changes only through {@link #lead} or a leadership transfer. */
    static RaftMember steady(RaftSettings settings, List<? extends ServerInterceptor> interceptors) {
        return steady(settings, settings.members(), interceptors);
    }

    /** Starts a member with the given initial voters and without election timers. */
    static RaftMember steady(
            RaftSettings settings, List<Member> firstVoters, List<? extends ServerInterceptor> interceptors) {
        return new RaftMember(
                CalledElections.withoutPromptElection(settings),
                firstVoters,
                interceptors,
                CalledElections.withoutRatisTimer(settings));
    }

    /** Triggers elections until this member is a ready leader. No other member may be the leader. */
    void lead() {
        await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            CalledElections.stand(node);
            assertThat(leads()).as("%s", this).isTrue();
        });
    }

    private static ScheduledExecutorService daemonTimer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, RaftMember::daemon);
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

    Views views() {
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
    boolean hasEnded() {
        return !node.isAlive();
    }

    /** Returns whether this member was ever notified that it is ready as the leader. */
    boolean wasToldReady() {
        return toldReady;
    }

    /** Returns whether this member is the leader and accepts proposals. */
    boolean leads() {
        return consensus().isLeaderReady();
    }

    /** Proposes one command in an entry of its own. */
    CompletableFuture<Result> propose(Command command) {
        return replicator()
                .propose(new Entry(
                        consensus().term(),
                        views.current().image().timeMillis() + 1,
                        List.of(LoggedCommand.internal(command))))
                .thenApply(results -> results.get(0));
    }

    /** Returns whether the instance "service/instance" is registered in this member's applied state. */
    boolean knows(String path) {
        return views.current().find(Fixtures.key(path)).isPresent();
    }

    /** Notifies this member of another member's new address. */
    void hearsOfMove(String memberId, String address) {
        moved.put(memberId, address);
        node.membersMoved();
    }

    CompletableFuture<Void> handOver(String nodeId, Duration timeout) {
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
    private final class Ears implements ApplyListener {
        /** Checks that a change is visible in the current view before listeners are notified. */
        @Override
        public void changed(List<ChangeSet> changes) {
            long seen = views.current().image().revision();
            long told = changes.get(changes.size() - 1).revision();
            if (seen < told) {
                faults.add("told of revision " + told + ", and revision " + seen + " is published");
            }
        }

        @Override
        public void restored(CatalogView view) {}

        @Override
        public void leaderChanged(String leaderId) {}

        @Override
        public void leaderReady() {
            toldReady = true;
        }
    }
}
