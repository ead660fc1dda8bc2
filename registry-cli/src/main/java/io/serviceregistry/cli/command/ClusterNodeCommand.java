package io.serviceregistry.cli.command;

import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.WriteJson;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Base class of the commands that kill, pause, resume or start one node of the local cluster. */
abstract sealed class ClusterNodeCommand implements Callable<Integer> {
    private final Session session;

    @Mixin
    private LocalNodeArgument argument = new LocalNodeArgument();

    private ClusterNodeCommand(Session session) {
        this.session = session;
    }

    /** Performs the action on the node, and returns the message to print. */
    abstract String act(Session session, LocalCluster cluster, LocalNode node);

    @Override
    public final Integer call() {
        LocalCluster cluster = session.localCluster();
        LocalNode node = argument.of(session, cluster);
        String done = act(session, cluster, node);
        String state = cluster.process(node).state().name().toLowerCase(Locale.ROOT);
        session.answer(
                WriteJson.empty().put("node", node.id()).put("state", state),
                () -> session.terminal().answer(done));
        return 0;
    }

    /** Simulates a crash. The supervisor does not restart the node. */
    @Command(
            name = "kill",
            description = {"Kill a node with SIGKILL to simulate a crash.", "The node is not restarted automatically."})
    static final class Kill extends ClusterNodeCommand {
        Kill(Session session) {
            super(session);
        }

        @Override
        String act(Session session, LocalCluster cluster, LocalNode node) {
            return cluster.kill(node) ? "Killed " + node.id() + '.' : node.id() + " was not running.";
        }
    }

    /** Suspends the node's process to simulate a long pause. */
    @Command(name = "pause", description = "Pause a node with SIGSTOP to simulate a hung process.")
    static final class Pause extends ClusterNodeCommand {
        Pause(Session session) {
            super(session);
        }

        @Override
        String act(Session session, LocalCluster cluster, LocalNode node) {
            throwUnless(cluster.pause(node), node);
            return "Paused " + node.id() + "; '" + session.hint("cluster resume " + node.id()) + "' resumes it.";
        }
    }

    /** Resumes a paused node. */
    @Command(name = "resume", description = "Resume a paused node with SIGCONT.")
    static final class Resume extends ClusterNodeCommand {
        Resume(Session session) {
            super(session);
        }

        @Override
        String act(Session session, LocalCluster cluster, LocalNode node) {
            throwUnless(cluster.resume(node), node);
            return "Resumed " + node.id() + '.';
        }
    }

    /** Starts a stopped node. */
    @Command(name = "start", description = "Start a stopped node and wait until it is ready.")
    static final class Start extends ClusterNodeCommand {
        @Mixin
        private RestartOption restart = new RestartOption();

        Start(Session session) {
            super(session);
        }

        @Override
        String act(Session session, LocalCluster cluster, LocalNode node) {
            new NodeStart(session, cluster).run(List.of(node), restart);
            return node.id() + " is running.";
        }
    }

    private static void throwUnless(boolean running, LocalNode node) {
        if (!running) {
            throw new CliException(ExitCode.NOT_FOUND, "NODE_NOT_RUNNING", node.id() + " is not running");
        }
    }
}
