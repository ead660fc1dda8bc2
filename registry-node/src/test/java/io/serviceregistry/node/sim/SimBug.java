package io.serviceregistry.node.sim;

import io.serviceregistry.node.boot.StaleTermReplicator;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.engine.AppliedState;
import io.serviceregistry.node.engine.EngineBugInjector;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Bugs that can be injected to show that the simulation detects them. Each overrides some of the {@link SimBugHooks} and lists guarantees from
 * docs/concepts/guarantees.md, one of which must then be violated. Constants that list none are controls.
 */
enum SimBug implements SimBugHooks {
    NONE("none"),
    DELAYED_LEADER_COMMANDS("none, but decisions of an old term reach the log in the next") {
        @Override
        public Replicator replicator(SimNode node) {
            return new StaleTermReplicator(node.raft(), node.views());
        }
    },

    // Bugs in lease handling.
    NO_GRACE("a new leader gives no grace", "NoEarlyExpiry") {
        @Override
        public long graceMillis(long standard) {
            return 0;
        }
    },
    CLOCK_COUNTS_PAUSES("registry time makes up for pauses", "NoEarlyExpiry") {
        @Override
        public Replicator replicator(SimNode node) {
            return new TamperingReplicator(node.raft(), new PauseCountingClock(node), UnaryOperator.identity());
        }
    },
    WALL_TIME("registry time is the leader's wall clock", "NoEarlyExpiry") {
        @Override
        public Replicator replicator(SimNode node) {
            UnaryOperator<LogEntry> byWallClock = entry -> new LogEntry(
                    entry.proposerTerm(),
                    Math.max(entry.timeMillis(), Math.min(node.wallMillis(), node.latestTimeMillis())),
                    entry.commands());
            return new TamperingReplicator(node.raft(), byWallClock, UnaryOperator.identity());
        }
    },
    EXPIRY_NOT_CHECKED_AGAIN("apply does not look again at a lease that is to expire", "NoEarlyExpiry") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            if (!(logged.command() instanceof ExpireLeases expire)) {
                return List.of(logged);
            }
            return expire.leases().stream()
                    .map(seen -> state.image().leases().get(seen.id()))
                    .filter(lease -> lease != null
                            && lease.owner() instanceof InstanceKey
                            && lease.deadlineMillis() > state.image().timeMillis())
                    .findFirst()
                    .map(lease -> List.of(
                            LoggedCommand.internal(new Barrier()),
                            LoggedCommand.internal(new DeregisterInstance(InstanceKey.ownerOf(lease), lease.id()))))
                    .orElse(List.of(logged));
        }
    },
    OLD_TERM_EXPIRES("expiries of an old term count", "NoEarlyExpiry") {
        @Override
        public Replicator replicator(SimNode node) {
            return DELAYED_LEADER_COMMANDS.replicator(node);
        }

        @Override
        public LogEntryHeader header(LogEntryHeader header) {
            return new LogEntryHeader(header.term(), header.logIndex(), header.term(), header.timeMillis());
        }

        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return logged.command() instanceof ExpireLeases expire
                    ? List.of(LoggedCommand.internal(
                            new ExpireLeases(state.image().scalars().term(), expire.leases())))
                    : List.of(logged);
        }
    },
    RENEWALS_LOST("one in ten renewals is lost", "NoEarlyExpiry") {
        @Override
        public boolean dropsRenewal(SimNode node) {
            return node.world().oneIn(10);
        }
    },
    OWN_OVERLOAD_IGNORED("an overloaded leader does not suspend expiry", "NoEarlyExpiry") {
        @Override
        public boolean ignoresOverload(SimNode leader, SimNode member) {
            return member == leader;
        }
    },

    FOLLOWER_OVERLOAD_IGNORED("the leader ignores an overloaded follower", "NoEarlyExpiry") {
        @Override
        public boolean ignoresOverload(SimNode leader, SimNode member) {
            return member != leader;
        }
    },

    MISSING_REPLICAS_IGNORED("the leader ignores that no replica is ready", "NoEarlyExpiry") {
        @Override
        public boolean ignoresMissingReplicas() {
            return true;
        }
    },
    REPLICAS_FORGOTTEN("restarted voters forget that replicas are in use", "NoEarlyExpiry") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return logged.command() instanceof SetReplicaWait ? as(logged, new Barrier()) : List.of(logged);
        }
    },
    REMOVED_AT_ONCE("a lapsed instance is removed without waiting", "NoEarlyExpiry") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            if (!(logged.command() instanceof RegisterInstance register)) {
                return List.of(logged);
            }
            InstanceSpec spec = register.spec();
            InstanceSpec transientSpec = spec.toBuilder().removeAfterMillis(0).build();
            return as(logged, new RegisterInstance(transientSpec, register.condition(), register.previousLeaseId()));
        }
    },
    NEW_LEASES_NOT_INDEXED("new leases do not reach the expiry index", "EventualExpiry") {
        @Override
        public void onEngineCreated(AppliedState state) {
            EngineBugInjector.hideChangesFromTheExpirer(state);
        }
    },
    EXPIRIES_LOST("what the leader decides to expire does not reach the log", "EventualExpiry") {
        @Override
        public Replicator replicator(SimNode node) {
            UnaryOperator<LogEntry> withoutExpiries = entry -> new LogEntry(
                    entry.proposerTerm(),
                    entry.timeMillis(),
                    entry.commands().stream()
                            .map(logged -> logged.command() instanceof ExpireLeases expire
                                    ? LoggedCommand.internal(new ExpireLeases(expire.proposerTerm(), List.of()))
                                    : logged)
                            .toList());
            return new TamperingReplicator(node.raft(), withoutExpiries, UnaryOperator.identity());
        }
    },
    LAPSED_STAYS_LAPSED("a renewal does not revive a lapsed instance", "FencedAfterExpiry") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            if (!(logged.command() instanceof RenewLeases renewal)) {
                return List.of(logged);
            }
            CatalogView view = new CatalogView(state.image());
            long[] alive = LongStream.range(0, renewal.size())
                    .map(at -> renewal.leaseId((int) at))
                    .filter(leaseId -> view.findLease(leaseId)
                            .filter(lease -> lease.owner() instanceof InstanceKey)
                            .flatMap(lease -> view.find(InstanceKey.ownerOf(lease)))
                            .filter(found -> found.instance().expired())
                            .isEmpty())
                    .toArray();
            return as(logged, new RenewLeases(alive));
        }
    },
    DEAD_LEASE_RENEWED(
            "the renewal of a lease that has ended is answered as any other",
            "FencedAfterExpiry",
            "FencedAfterReplacement") {
        @Override
        public CommandResult result(Command command, CommandResult result) {
            return result.outcome() instanceof CommandOutcome.Renewed renewed
                    ? new CommandResult(
                            result.position(), new CommandOutcome.Renewed(renewed.recovered(), List.of(), List.of()))
                    : result;
        }
    },
    UPDATE_NOT_FENCED(
            "an update counts whichever lease it is made with", "FencedAfterExpiry", "FencedAfterReplacement") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return logged.command() instanceof UpdateInstance update
                    ? as(
                            logged,
                            new UpdateInstance(
                                    update.key(),
                                    UpdateInstance.ANY,
                                    update.expectedRevision(),
                                    update.status(),
                                    update.metadata(),
                                    update.checks(),
                                    update.weight()))
                    : List.of(logged);
        }
    },
    LEASE_IDS_REUSED(
            "the number of a lease that was the newest is given again when it has ended", "FencedAfterReplacement") {
        @Override
        public StateImage alterImage(StateImage image) {
            return AlteredImages.withRecomputedNextLeaseId(image);
        }
    },

    // Bugs in locks and keys.
    LOCK_CONDITION_IGNORED("a transaction does not check its fencing token", "AtomicKeys") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return logged.command() instanceof KeyTransaction increment
                    ? as(
                            logged,
                            new KeyTransaction(
                                    increment.namespace(),
                                    increment.operations().subList(1, 2)))
                    : List.of(logged);
        }
    },
    WAITER_LOSES_ITS_PLACE("a waiter that repeats its request moves to the end of the queue", "OneHolder") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return logged.command() instanceof AcquireLock acquire
                            && state.image().locks().isWaiting(acquire.lock(), acquire.sessionId())
                    ? List.of(
                            logged,
                            LoggedCommand.internal(new ReleaseLock(acquire.lock(), acquire.sessionId())),
                            LoggedCommand.internal(acquire))
                    : List.of(logged);
        }
    },
    TOKENS_REUSED("the token counter restarts when the lock is free", "OneHolder") {
        @Override
        public StateImage alterImage(StateImage image) {
            return image.locks().claims().isEmpty() && image.locks().revision() > 1
                    ? AlteredImages.withLockRevision(image, 1)
                    : image;
        }
    },
    SESSION_ENDS_WITH_ITS_LOCK("releasing a lock also ends the session", "NoEarlyExpiry") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return logged.command() instanceof ReleaseLock release
                    ? as(logged, new CloseSession(release.lock().namespace(), release.sessionId()))
                    : List.of(logged);
        }
    },

    // Bugs in reads.
    READ_WITHOUT_BARRIER("a read is answered from the state at hand", "Linearizable") {
        @Override
        public SimReadBarrier reads(CoalescedReadBarrier barrier, SimNode node) {
            return new SimReadBarrier(barrier) {
                @Override
                public CompletableFuture<CatalogView> await(Duration budget) {
                    return CompletableFuture.completedFuture(node.views().current());
                }
            };
        }
    },
    READ_JOINS_ROUND("a read is served by a round that was under way when it arrived", "Linearizable") {
        @Override
        public SimReadBarrier reads(CoalescedReadBarrier barrier, SimNode node) {
            return new SimReadBarrier(barrier) {
                private @Nullable CompletableFuture<CatalogView> running;

                @Override
                public CompletableFuture<CatalogView> await(Duration budget) {
                    CompletableFuture<CatalogView> round = running;
                    if (round == null || round.isDone()) {
                        round = super.await(budget);
                        running = round;
                    }
                    return round;
                }
            };
        }
    },
    OWN_VOTE_COUNTS_TWICE("a leader takes its own term for the answers of others", "Linearizable", "LabelledReads") {
        @Override
        public SimPeers peers(SimNetwork network, SimNode self) {
            return new SimPeers(network, self) {
                @Override
                public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
                    return CompletableFuture.completedFuture(self.raft().term());
                }
            };
        }
    },
    LEADER_LEASE("a leader that heard a majority within the longest election timeout asks nobody", "Linearizable") {
        @Override
        public SimReadBarrier reads(CoalescedReadBarrier barrier, SimNode node) {
            return new SimReadBarrier(barrier) {
                @Override
                public CompletableFuture<CatalogView> await(Duration budget) {
                    SimRaft raft = node.raft();
                    return raft.isLeaderReady() && raft.hasQuorumWithin(SimRaft.ELECTION_MAX_MILLIS)
                            ? node.views().awaitIndex(raft.commitIndex())
                            : super.await(budget);
                }
            };
        }
    },
    FOLLOWER_READ_NOT_CONFIRMED("a leader tells a follower how far it is, and asks nobody", "Linearizable") {
        @Override
        public SimPeers peers(SimNetwork network, SimNode self) {
            return new SimPeers(network, self) {
                @Override
                public CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout) {
                    return network.call(
                            self,
                            self.other(nodeId),
                            timeout.toNanos(),
                            leader -> CompletableFuture.completedFuture(
                                    leader.raft().role() == Role.LEADER
                                                    && leader.raft().isLeaderReady()
                                            ? new ReadIndexResult.Index(
                                                    leader.raft().commitIndex())
                                            : new ReadIndexResult.Retry()));
                }
            };
        }
    },
    AGE_FROM_THE_END("the age of a local read counts from the end of the barrier", "LabelledReads") {
        @Override
        public SimReadBarrier reads(CoalescedReadBarrier barrier, SimNode node) {
            return new SimReadBarrier(barrier) {
                private long endedNanos;

                @Override
                public CompletableFuture<CatalogView> await(Duration budget) {
                    return super.await(budget).thenApply(view -> {
                        endedNanos = node.monotonicNanos();
                        return view;
                    });
                }

                @Override
                OptionalLong ageMillis() {
                    return super.ageMillis().isEmpty()
                            ? OptionalLong.empty()
                            : OptionalLong.of((node.monotonicNanos() - endedNanos) / SimWorld.MILLI);
                }
            };
        }
    },

    // Bugs in request deduplication and responses.
    NO_DEDUPLICATION("outcomes of requests are not remembered", "ExactlyOnce") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return List.of(new LoggedCommand(null, logged.notAfterMillis(), logged.command()));
        }
    },
    RETRIED_WITH_A_NEW_ID("a client repeats what is in doubt under a new id", "ExactlyOnce") {
        @Override
        public RequestId retryId(RequestId request, LongSupplier nextSequence) {
            return new RequestId(
                    request.clientId(), nextSequence.getAsLong(), request.lowestPending(), request.issuedAtMillis());
        }
    },
    TIMEOUT_REPORTED_AS_NOT_PROPOSED(
            "a forwarded write that is not answered is said not to be in the log", "HonestErrors") {
        @Override
        public SimPeers peers(SimNetwork network, SimNode self) {
            return new SimPeers(network, self) {
                @Override
                public CompletableFuture<List<ForwardedOutcome>> forward(
                        String nodeId, List<ForwardedCommand> commands, Duration timeout) {
                    return super.forward(nodeId, commands, timeout)
                            .exceptionally(failure -> commands.stream()
                                    .map(command -> new ForwardedOutcome(null, Reason.DEADLINE_PASSED))
                                    .toList());
                }
            };
        }
    },
    RESULTS_REVERSED("the answers of an entry are given in the reverse order", "AckedMeansDurable") {
        @Override
        public Replicator replicator(SimNode node) {
            return new TamperingReplicator(node.raft(), UnaryOperator.identity(), results -> {
                List<CommandResult> reverse = new ArrayList<>(results);
                Collections.reverse(reverse);
                return reverse;
            });
        }
    },

    // Bugs in log replication, apply and snapshots.
    COMMITTED_BY_A_MINORITY(
            "a leader commits what half of the voters hold", "AckedMeansDurable", "SameDigestAtSameIndex") {
        @Override
        public boolean isCommitted(int acks, int voters) {
            return acks >= voters / 2;
        }
    },
    APPLIED_BEFORE_COMMITTED(
            "a follower applies what it has before it is committed",
            "AckedMeansDurable",
            "SameDigestAtSameIndex",
            "Linearizable") {
        @Override
        public long followerCommitIndex(long committed, long matched) {
            return matched;
        }
    },
    ENTRIES_NOT_ON_DISK(
            "a crash takes the entries of the last 200 ms along", "AckedMeansDurable", "SameDigestAtSameIndex") {
        @Override
        public void onCrash(SimNode node) {
            node.raft().dropEntriesSince(node.world().nowNanos() - 200 * SimWorld.MILLI, node.imageIndex());
        }
    },
    ONE_NODE_DIFFERS("one node applies no updates", "SameDigestAtSameIndex") {
        @Override
        public List<LoggedCommand> commands(SimNode node, RegistryState state, LoggedCommand logged) {
            return node.id().equals("n2") && logged.command() instanceof UpdateInstance
                    ? List.of(LoggedCommand.internal(new Barrier()))
                    : List.of(logged);
        }
    },
    ORDER_DIFFERS("one node applies the commands of an entry in the reverse order", "SameDigestAtSameIndex") {
        @Override
        public int commandAt(SimNode node, int position, int commands) {
            return node.id().equals("n2") ? commands - 1 - position : position;
        }
    },
    REQUESTS_NOT_IN_SNAPSHOT("the table of requests is not in the snapshot", "SameDigestAtSameIndex") {
        @Override
        public StateImage alterSnapshot(StateImage snapshot) {
            return AlteredImages.withoutRequests(snapshot);
        }
    },
    GRACE_NOT_IN_SNAPSHOT("the grace is not in the snapshot", "SameDigestAtSameIndex") {
        @Override
        public StateImage alterSnapshot(StateImage snapshot) {
            return AlteredImages.withoutGrace(snapshot);
        }
    };

    private final String description;
    private final Set<String> violates;

    SimBug(String description, String... violates) {
        this.description = description;
        this.violates = Set.of(violates);
    }

    /** Returns a description of the bug. */
    String description() {
        return description;
    }

    /** Returns the guarantees of which the bug must violate at least one; empty for a control. */
    Set<String> violates() {
        return violates;
    }

    /** Returns true if the bug shows only in a cluster with read replicas. */
    boolean needsReplicas() {
        return this == MISSING_REPLICAS_IGNORED || this == REPLICAS_FORGOTTEN;
    }

    private static List<LoggedCommand> as(LoggedCommand logged, Command command) {
        return List.of(new LoggedCommand(logged.request(), logged.notAfterMillis(), command));
    }
}
