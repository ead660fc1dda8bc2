package io.serviceregistry.node.boot;

import io.serviceregistry.node.boot.logging.LoggingConfigurator;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.fault.HaltingFaultHandler;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.node.membership.MembershipRecord;
import io.serviceregistry.node.raft.FaultyRaftMembers;
import io.serviceregistry.node.raft.RaftDependencies;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/**
 * Runs a node with a deliberate bug, to verify that fault injection runs detect it. Usage: {@code -Dplanted=NAME ... --config FILE}, where
 * the name is a constant of {@link Bug}.
 */
public final class PlantedBugMain {
    /** The deliberate bugs that a node can run with. */
    private enum Bug implements NodeTestHooks {
        /** No bug (the control case), but proposals from the previous term arrive late: see {@link StaleTermReplicator}. */
        HELD_BACK_DECISIONS {
            @Override
            public Replicator replicator(RatisNode raft, ViewPublisher views) {
                return new StaleTermReplicator(raft.replicator(), views);
            }
        },
        /** Proposals from the previous term arrive late, and apply does not check the proposer's term. */
        NO_TERM_CHECK {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
                return FaultyRaftMembers.withoutTermCheck(settings, surroundings);
            }

            @Override
            public Replicator replicator(RatisNode raft, ViewPublisher views) {
                return new StaleTermReplicator(raft.replicator(), views);
            }
        },
        /** Log entries are acknowledged before fsync. */
        LATE_FORCES {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
                return FaultyRaftMembers.withDelayedFsync(settings, surroundings);
            }
        },
        /** A damaged log is truncated without the voting fence. */
        NO_VOTING_FENCE {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
                return FaultyRaftMembers.withoutVotingFence(settings, surroundings);
            }
        },
        /** Voters are identified by their node ids alone, and not by their data directories. */
        VOTERS_BY_NODE_ID {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies real) throws IOException {
                return new RatisNode(
                        settings,
                        new RaftDependencies(
                                real.applier(),
                                real.faults(),
                                real.movedTo(),
                                real.tls(),
                                IdentityCheck.NONE,
                                real.connections(),
                                real.clock(),
                                real.timer(),
                                real.snapshotWriter(),
                                real.requests(),
                                real.preload()));
            }

            @Override
            public boolean identifiesDirectories() {
                return false;
            }
        },

        /** Like {@link #VOTERS_BY_NODE_ID}, and all bootstraps have the same identity. */
        NO_BOOTSTRAP_CHECK {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies real) throws IOException {
                return VOTERS_BY_NODE_ID.raft(settings, real);
            }

            @Override
            public boolean identifiesDirectories() {
                return false;
            }

            @Override
            public String bootstrapHash(MembershipRecord record) {
                return "any";
            }
        },

        /** The expected revision of a registration is lost between the log and apply. */
        UNCONDITIONAL_REGISTRATIONS {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
                return FaultyRaftMembers.withAlteredCommands(
                        settings, surroundings, command -> command.asAppliedAt(FeatureLevel.PROBES));
            }
        },
        /** A transaction does not check its fencing token. */
        UNFENCED_TRANSACTIONS {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
                return FaultyRaftMembers.withAlteredCommands(
                        settings,
                        surroundings,
                        command -> command instanceof KeyTransaction transaction
                                ? new KeyTransaction(
                                        transaction.namespace(),
                                        transaction.operations().stream()
                                                .filter(operation -> operation.type() != KeyOperation.Type.CHECK_LOCK)
                                                .toList())
                                : command);
            }
        },
        /** Waiters are not queued, so a free lock goes to the next session that requests it. */
        NO_LOCK_QUEUE {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
                return FaultyRaftMembers.withAlteredCommands(
                        settings,
                        surroundings,
                        command -> command instanceof AcquireLock acquire
                                ? new AcquireLock(acquire.lock(), acquire.sessionId(), acquire.value(), false)
                                : command);
            }
        },
        /** Linearizable reads use Ratis' read index instead of the node's own read barrier. */
        RATIS_READS {
            @Override
            public RatisNode raft(RaftSettings settings, RaftDependencies surroundings) throws IOException {
                return FaultyRaftMembers.withRatisReads(settings, surroundings);
            }

            @Override
            public ReadBarrier readBarrier(RatisNode raft, ViewPublisher views, ReadBarrier standard) {
                return FaultyRaftMembers.ratisReads(raft, views);
            }
        }
    }

    private PlantedBugMain() {}

    /** Starts the node and runs until it is killed. */
    public static void main(String[] args) throws InterruptedException {
        NodeConfig config = NodeConfigLoader.load(Path.of(args[1]), System.getenv());
        LoggingConfigurator.apply(config.log());
        try {
            Node.start(config, new HaltingFaultHandler(), Bug.valueOf(System.getProperty("planted")));
        } catch (StartException e) {
            System.err.println(e.getMessage());
            Runtime.getRuntime().halt(e.exitCode().number());
        }
        new CountDownLatch(1).await();
    }
}
