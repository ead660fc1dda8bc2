package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.NoRestartOption;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Base class of the commands that kill, pause, resume or start one node of the local cluster. */
public abstract sealed class LocalNodeControlCommand extends CliCommand {

    @Mixin
    private LocalNodeArgument argument = new LocalNodeArgument();

    /** Performs the action on the node, and returns the message to print. */
    abstract String applyTo(LocalCluster cluster, LocalNode node);

    @Override
    protected final void execute() {
        LocalCluster cluster = session.localCluster();
        LocalNode node = argument.of(session, cluster);
        String message = applyTo(cluster, node);
        String state = cluster.process(node).state().name().toLowerCase(Locale.ROOT);
        session.print(WriteResultJson.empty().put("node", node.id()).put("state", state), message);
    }

    @Command(
            name = "kill",
            description = {"Kill a node with SIGKILL.", "Unlike after a crash, the node is not restarted."})
    public static final class Kill extends LocalNodeControlCommand {
        @Override
        String applyTo(LocalCluster cluster, LocalNode node) {
            return cluster.kill(node) ? "Killed " + node.id() + '.' : node.id() + " was not running.";
        }
    }

    @Command(name = "pause", description = "Pause a node with SIGSTOP to simulate a hung process.")
    public static final class Pause extends LocalNodeControlCommand {
        @Override
        String applyTo(LocalCluster cluster, LocalNode node) {
            requireRunning(cluster.pause(node), node);
            return "Paused " + node.id() + "; '" + session.suggest("cluster resume " + node.id()) + "' resumes it.";
        }
    }

    @Command(name = "resume", description = "Resume a paused node with SIGCONT.")
    public static final class Resume extends LocalNodeControlCommand {
        @Override
        String applyTo(LocalCluster cluster, LocalNode node) {
            requireRunning(cluster.resume(node), node);
            return "Resumed " + node.id() + '.';
        }
    }

    @Command(name = "start", description = "Start a stopped node and wait until it is ready.")
    public static final class Start extends LocalNodeControlCommand {
        @Mixin
        private NoRestartOption restart = new NoRestartOption();

        @Override
        String applyTo(LocalCluster cluster, LocalNode node) {
            new LocalNodeStarter(session, cluster).run(List.of(node), restart);
            return node.id() + " is running.";
        }
    }

    private static void requireRunning(boolean running, LocalNode node) {
        if (!running) {
            throw new CliException(CliExitCode.NOT_FOUND, "NODE_NOT_RUNNING", node.id() + " is not running");
        }
    }
}
