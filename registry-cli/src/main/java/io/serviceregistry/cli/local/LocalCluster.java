package io.serviceregistry.cli.local;

import io.serviceregistry.cli.time.Clock;
import io.serviceregistry.cli.time.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Manages the node processes of a local cluster in one folder. Every method that changes the cluster holds the folder's lock.
 *
 * <p>This class deals only with processes and files. Node health is queried separately over gRPC.
 */
public final class LocalCluster {
    /** Time allowed for a graceful stop before a node is killed. */
    static final Duration STOP_LIMIT = Duration.ofSeconds(15);

    private static final Duration SIGNAL_LIMIT = Duration.ofSeconds(5); // signals are fast unless the OS is swapping
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);

    private final StateFolder folder;
    private final ClusterPlan plan;
    private final Clock clock;

    private LocalCluster(StateFolder folder, ClusterPlan plan, Clock clock) {
        this.folder = folder;
        this.plan = plan;
        this.clock = clock;
    }

    /** Returns the local cluster in the folder, or empty if there is none. */
    public static Optional<LocalCluster> find(StateFolder folder, Clock clock) {
        return folder.findPlan().map(plan -> new LocalCluster(folder, plan, clock));
    }

    /**
     * Returns the local cluster in the folder, creating it if necessary. Once it has data, only its security settings and APIs may change.
     */
    public static LocalCluster findOrCreate(StateFolder folder, ClusterPlan wanted, Clock clock) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            Optional<ClusterPlan> existing = folder.findPlan();
            if (existing.isEmpty() || !folder.hasData(existing.get())) {
                folder.create(wanted);
            } else if (!existing.get()
                    .withAllApis(false)
                    .secured()
                    .equals(wanted.withAllApis(false).secured())) {
                throw new LocalClusterException("the cluster in " + folder.root() + " has "
                        + existing.get().nodeCount() + " nodes and port offset "
                        + existing.get().portOffset()
                        + "; use another --dir, or delete it with 'cluster down --delete-data'");
            } else if (!existing.get().equals(wanted)) {
                new LocalCluster(folder, existing.get(), clock)
                        .requireStopped(
                                "to change TLS or --all-apis, or to enable access control, run 'cluster down' first: the"
                                        + " data is kept");
                folder.create(wanted);
            }
            return new LocalCluster(folder, wanted, clock);
        }
    }

    /**
     * Creates a local cluster by restoring a backup into every node's data directory. If one node fails, all nodes' files are deleted.
     *
     * @param beside whether the cluster that the backup came from may still be running
     * @param steps receives progress messages
     * @return the result for the last node that was attempted
     */
    public static NodeRestore.Ended restore(
            StateFolder folder,
            ClusterPlan wanted,
            NodeJvm jvm,
            Path distribution,
            Path backup,
            boolean beside,
            Clock clock,
            Consumer<String> steps) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            Optional<ClusterPlan> existing = folder.findPlan();
            if (existing.isPresent() && folder.hasData(existing.get())) {
                throw new LocalClusterException("the cluster in " + folder.root()
                        + " has data; restore to another --dir, or delete it with 'cluster down --delete-data'");
            }
            folder.create(wanted);
            LocalCertificates.provide(folder.certs(), wanted, clock.now());
            NodeRestore.Ended ended = null;
            for (LocalNode node : wanted.nodes()) {
                NodeFolder files = folder.of(node);
                NodeConfigFile.write(wanted, node, files);
                ended = NodeRestore.run(
                        jvm,
                        distribution,
                        files.config(),
                        NodeRestore.restore(backup, beside),
                        step -> steps.accept(node.id() + ": " + step));
                if (!ended.isDone()) {
                    folder.delete(wanted);
                    break;
                }
            }
            return Objects.requireNonNull(ended, "a plan has nodes");
        } catch (IOException e) {
            throw new LocalClusterException("cannot write to " + folder.root() + ": " + e.getMessage());
        }
    }

    /**
     * Runs an offline command of the node program once for each node, until one fails. All nodes must be stopped.
     *
     * @param steps receives progress messages
     * @return the results by node id
     */
    public Map<String, NodeRestore.Ended> runOffline(
            NodeJvm jvm, Path distribution, List<String> arguments, Consumer<String> steps) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            requireStopped("run 'cluster down' first: the data is kept");
            LocalCertificates.provide(folder.certs(), plan, clock.now());
            Map<String, NodeRestore.Ended> results = new TreeMap<>();
            for (LocalNode node : plan.nodes()) {
                NodeFolder files = folder.of(node);
                NodeConfigFile.write(plan, node, files);
                NodeRestore.Ended ended = NodeRestore.run(
                        jvm, distribution, files.config(), arguments, step -> steps.accept(node.id() + ": " + step));
                results.put(node.id(), ended);
                if (!ended.isDone()) {
                    break;
                }
            }
            return results;
        } catch (IOException e) {
            throw new LocalClusterException("cannot write to " + folder.root() + ": " + e.getMessage());
        }
    }

    public ClusterPlan plan() {
        return plan;
    }

    /** Returns the folder that holds the cluster's files. */
    public Path root() {
        return folder.root();
    }

    /** Returns the path of the CA certificate, or empty if the cluster does not use TLS. */
    public Optional<Path> findRoots() {
        return plan.tls() ? Optional.of(folder.certs().roots()) : Optional.empty();
    }

    /** Returns the path of the operator token, or empty if access control is not enforced or the file is missing. */
    public Optional<Path> findToken() {
        return plan.secure()
                ? Optional.of(new LocalOperator(folder.certs()).token()).filter(Files::exists)
                : Optional.empty();
    }

    /** Returns true if any node process is running or paused. If none is, unrelated nodes may be listening on this cluster's ports. */
    public boolean isRunning() {
        return processes().stream().anyMatch(process -> process.state() != NodeProcess.State.STOPPED);
    }

    /** Returns the processes of all nodes, sorted by node id. */
    public List<NodeProcess> processes() {
        return plan.nodes().stream().map(this::process).toList();
    }

    public NodeProcess process(LocalNode node) {
        return new NodeProcess(plan, node, folder.of(node));
    }

    /**
     * Starts the given nodes if they are stopped, and resumes them if they are paused. Skips nodes that are running or that their
     * supervisor is about to restart. Starts no node if any required port is in use.
     *
     * @param distribution the folder with the node's jars
     * @param supervision the restart policy for the nodes started now, or empty for no restarts
     * @return the processes that were started
     */
    public List<NodeProcess> start(
            List<LocalNode> nodes, NodeJvm jvm, Path distribution, Optional<Supervision> supervision) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            LocalCertificates.provide(folder.certs(), plan, clock.now());
            nodes.forEach(this::resumeIfPaused);
            nodes.forEach(node -> process(node).allowRestarts()); // an interrupted command may have disabled them
            List<NodeProcess> stopped = nodes.stream()
                    .map(this::process)
                    .filter(NodeProcess::isGone)
                    .toList();
            if (!stopped.isEmpty() && !Files.isDirectory(distribution)) {
                throw new LocalClusterException(distribution + " is missing: build it with 'mvn -DskipTests package'");
            }
            for (NodeProcess process : stopped) {
                process.findBusyPort().ifPresent(busy -> {
                    throw new LocalClusterException(
                            busy + "; stop it, or choose other ports for a new cluster with --port-offset");
                });
            }
            stopped.forEach(process -> process.start(jvm, distribution, supervision));
            stopped.forEach(this::awaitBegun);
            return stopped;
        }
    }

    /** Kills a node with SIGKILL, as in a crash, and prevents its restart. Returns false if it was already stopped. */
    public boolean kill(LocalNode node) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            boolean wasThere = !process(node).isGone();
            end(List.of(node), OwnedProcess::kill, SIGNAL_LIMIT);
            return wasThere;
        }
    }

    /** Pauses a node with SIGSTOP. Returns false if it is not running. */
    public boolean pause(LocalNode node) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            Optional<OwnedProcess> found = process(node).findProcess();
            found.ifPresent(OwnedProcess::pause);
            return found.isPresent() && await(node, NodeProcess.State.PAUSED);
        }
    }

    /** Resumes a paused node; a running node is not affected. Returns false if the node is stopped. */
    public boolean resume(LocalNode node) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            resumeIfPaused(node);
            return process(node).state() == NodeProcess.State.RUNNING;
        }
    }

    /** Stops all nodes gracefully and concurrently, and kills any that do not stop in time. */
    public StopReport stopAll() {
        return stop(plan.nodes());
    }

    /** Stops the given nodes gracefully and concurrently, and kills any that do not stop in time. They are not restarted. */
    public StopReport stop(List<LocalNode> nodes) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            List<LocalNode> running =
                    nodes.stream().filter(node -> !process(node).isGone()).toList();
            List<LocalNode> stubborn = end(running, LocalCluster::askToStop, STOP_LIMIT);
            List<LocalNode> immortal = end(stubborn, OwnedProcess::kill, SIGNAL_LIMIT);
            if (!immortal.isEmpty()) {
                throw new LocalClusterException("still running after SIGKILL: " + String.join(", ", ids(immortal)));
            }
            return new StopReport(ids(running), ids(stubborn));
        }
    }

    /** Deletes every file of the cluster. All nodes must be stopped. */
    public void delete() {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            requireStopped("nothing was deleted");
            folder.delete(plan);
        }
    }

    /** Saves a spec with different ports and returns the updated cluster. All nodes must be stopped. */
    public LocalCluster moved(ClusterPlan elsewhere) {
        try (ClusterLock lock = ClusterLock.take(folder)) {
            requireStopped("nothing was moved");
            folder.create(elsewhere);
            return new LocalCluster(folder, elsewhere, clock);
        }
    }

    private void requireStopped(String otherwise) {
        for (NodeProcess process : processes()) {
            if (!process.isGone()) {
                throw new LocalClusterException(process.node().id() + " is running; " + otherwise);
            }
        }
    }

    private void resumeIfPaused(LocalNode node) {
        process(node).findProcess().filter(OwnedProcess::isPaused).ifPresent(paused -> {
            paused.resume();
            await(node, NodeProcess.State.RUNNING);
        });
    }

    /** Waits until a node's process reaches the given state, because signals take effect asynchronously. */
    private boolean await(LocalNode node, NodeProcess.State state) {
        return Patience.of(clock, SIGNAL_LIMIT, LOOK_INTERVAL)
                .await(() -> process(node).state() == state);
    }

    /** Waits until a newly started supervisor has started its node. */
    private void awaitBegun(NodeProcess process) {
        Patience.of(clock, SIGNAL_LIMIT, LOOK_INTERVAL)
                .await(() -> process.state() != NodeProcess.State.STOPPED || !process.isSupervised());
    }

    /**
     * Signals nodes and waits until they and their supervisors have exited. A supervisor exits with its node once restarts are disabled.
     * Polls repeatedly, because a supervisor may be starting its node at this moment.
     *
     * @param signal sent once to each node process that is found
     * @return the nodes whose process or supervisor is still running at the timeout
     */
    private List<LocalNode> end(List<LocalNode> nodes, Consumer<OwnedProcess> signal, Duration limit) {
        nodes.forEach(node -> process(node).keepStopped());
        List<LocalNode> left = new ArrayList<>(nodes);
        Set<Long> told = new HashSet<>();
        Patience.of(clock, limit, LOOK_INTERVAL).await(() -> {
            left.removeIf(node -> process(node).isGone());
            left.forEach(node -> process(node)
                    .findProcess()
                    .filter(process -> told.add(process.pid()))
                    .ifPresent(signal));
            return left.isEmpty();
        });
        return left;
    }

    private static void askToStop(OwnedProcess process) {
        process.terminate();
        process.resume(); // a paused process handles SIGTERM only after SIGCONT
    }

    private static List<String> ids(List<LocalNode> nodes) {
        return nodes.stream().map(LocalNode::id).toList();
    }

    /**
     * The result of stopping nodes.
     *
     * @param stopped the ids of the nodes that were running
     * @param killed the ids of those nodes that did not stop in time and were killed
     */
    public record StopReport(List<String> stopped, List<String> killed) {}
}
