package io.serviceregistry.cli.local;

import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(5); // signals are fast unless the OS is swapping
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final LocalClusterFolder folder;
    private final LocalClusterSpec spec;
    private final CliClock clock;

    private LocalCluster(LocalClusterFolder folder, LocalClusterSpec spec, CliClock clock) {
        this.folder = folder;
        this.spec = spec;
        this.clock = clock;
    }

    /** Returns the local cluster in the folder, or empty if there is none. */
    public static Optional<LocalCluster> find(LocalClusterFolder folder, CliClock clock) {
        return folder.findSpec().map(spec -> new LocalCluster(folder, spec, clock));
    }

    /**
     * Returns the local cluster in the folder, creating it if necessary. Once it has data, only its security settings, APIs and
     * replicas may change. Stops and deletes the replicas that are no longer wanted.
     */
    public static LocalCluster findOrCreate(LocalClusterFolder folder, LocalClusterSpec wanted, CliClock clock) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            LocalClusterSpec existing =
                    folder.findSpec().filter(folder::hasData).orElse(null);
            if (existing == null) {
                folder.create(wanted);
            } else if (!existing.withAllApis(false)
                    .withReplicas(wanted.replicaCount())
                    .secured()
                    .equals(wanted.withAllApis(false).secured())) {
                throw new LocalClusterException("the cluster in " + folder.root() + " has " + existing.nodeCount()
                        + " nodes and port offset " + existing.portOffset()
                        + "; use another --dir, or delete it with 'cluster down --delete-data'");
            } else if (!existing.withReplicas(0).equals(wanted.withReplicas(0))) {
                new LocalCluster(folder, existing, clock)
                        .requireStopped(
                                "to change TLS or --all-apis, or to enable access control, run 'cluster down' first: the"
                                        + " data is kept");
                folder.create(wanted);
            } else if (existing.replicaCount() != wanted.replicaCount()) {
                new LocalCluster(folder, existing, clock).stopLocked(folder.replicasRemovedBy(wanted));
                folder.create(wanted);
            }
            return new LocalCluster(folder, wanted, clock);
        }
    }

    /**
     * Creates a local cluster by restoring a backup into every node's data directory. If one node fails, all nodes' files are deleted.
     *
     * @param options further arguments of the restore
     * @param steps receives progress messages
     * @return the result for the last node that was attempted
     */
    public static OfflineNodeCommand.Result restore(
            LocalClusterFolder folder,
            LocalClusterSpec wanted,
            NodeCommandLine jvm,
            Path distribution,
            Path backup,
            List<String> options,
            CliClock clock,
            Consumer<String> steps) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            if (folder.findSpec().filter(folder::hasData).isPresent()) {
                throw new LocalClusterException("the cluster in " + folder.root()
                        + " has data; restore to another --dir, or delete it with 'cluster down --delete-data'");
            }
            folder.create(wanted);
            var results = new LocalCluster(folder, wanted, clock)
                    .runOnEachNode(jvm, distribution, OfflineNodeCommand.restore(backup, options), steps);
            OfflineNodeCommand.Result last = results.lastEntry().getValue();
            if (!last.isSuccess()) {
                folder.delete(wanted);
            }
            return last;
        }
    }

    /**
     * Runs an offline command of the node program once for each voter, until one fails. All nodes must be stopped.
     *
     * @param steps receives progress messages
     * @return the results by node id
     */
    public Map<String, OfflineNodeCommand.Result> runOffline(
            NodeCommandLine jvm, Path distribution, List<String> arguments, Consumer<String> steps) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            requireStopped("run 'cluster down' first: the data is kept");
            return runOnEachNode(jvm, distribution, arguments, steps);
        }
    }

    private NavigableMap<String, OfflineNodeCommand.Result> runOnEachNode(
            NodeCommandLine jvm, Path distribution, List<String> arguments, Consumer<String> steps) {
        try {
            LocalCertificates.ensure(folder.certs(), spec, clock.now());
            NavigableMap<String, OfflineNodeCommand.Result> results = new TreeMap<>();
            for (LocalNode node : spec.nodes()) {
                LocalNodePaths files = folder.of(node);
                NodeConfigFile.write(spec, node, files);
                OfflineNodeCommand.Result result = OfflineNodeCommand.run(
                        jvm, distribution, files.config(), arguments, step -> steps.accept(node.id() + ": " + step));
                results.put(node.id(), result);
                if (!result.isSuccess()) {
                    break;
                }
            }
            return results;
        } catch (IOException e) {
            throw new LocalClusterException("cannot write to " + folder.root() + ": " + e.getMessage());
        }
    }

    public LocalClusterSpec spec() {
        return spec;
    }

    public Path root() {
        return folder.root();
    }

    /** Returns the path of the CA certificate, or empty if the cluster does not use TLS. */
    public Optional<Path> findCaFile() {
        return spec.tls() ? Optional.of(folder.certs().roots()) : Optional.empty();
    }

    /** Returns the path of the operator token, or empty if access control is not enforced or the file is missing. */
    public Optional<Path> findToken() {
        return spec.secure()
                ? Optional.of(new LocalOperatorToken(folder.certs()).token()).filter(Files::exists)
                : Optional.empty();
    }

    /** Returns true if any node process is running or paused. If none is, unrelated nodes may be listening on this cluster's ports. */
    public boolean isRunning() {
        return processes().stream().anyMatch(process -> process.state() != LocalNodeProcess.State.STOPPED);
    }

    /** Returns the processes of all nodes, sorted by node id. */
    public List<LocalNodeProcess> processes() {
        return spec.allNodes().stream().map(this::process).toList();
    }

    public LocalNodeProcess process(LocalNode node) {
        return new LocalNodeProcess(spec, node, folder.of(node));
    }

    /**
     * Starts the given nodes if they are stopped, and resumes them if they are paused. Skips nodes that are running or that their
     * supervisor is about to restart. Starts no node if any required port is in use.
     *
     * @param distribution the folder with the node's jars
     * @param supervision the restart policy for the nodes started now, or empty for no restarts
     * @return the processes that were started
     */
    public List<LocalNodeProcess> start(
            List<LocalNode> nodes, NodeCommandLine jvm, Path distribution, Optional<RestartPolicy> supervision) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            LocalCertificates.ensure(folder.certs(), spec, clock.now());
            nodes.forEach(this::resumeIfPaused);
            nodes.forEach(node -> process(node).allowRestarts()); // an interrupted command may have disabled them
            List<LocalNodeProcess> stopped = nodes.stream()
                    .map(this::process)
                    .filter(LocalNodeProcess::isFullyStopped)
                    .toList();
            if (!stopped.isEmpty() && !Files.isDirectory(distribution)) {
                throw new LocalClusterException(distribution + " is missing: build it with 'mvn -DskipTests package'");
            }
            for (LocalNodeProcess process : stopped) {
                process.findBusyPort().ifPresent(busy -> {
                    throw new LocalClusterException(
                            busy + "; stop it, or choose other ports for a new cluster with --port-offset");
                });
            }
            stopped.forEach(process -> process.start(jvm, distribution, supervision));
            stopped.forEach(this::awaitStarted);
            return stopped;
        }
    }

    /** Kills a node with SIGKILL, as in a crash, and prevents its restart. Returns false if it was already stopped. */
    public boolean kill(LocalNode node) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            boolean wasRunning = !process(node).isFullyStopped();
            signalAndAwait(List.of(node), StartedProcessHandle::kill, SIGNAL_TIMEOUT);
            return wasRunning;
        }
    }

    /** Pauses a node with SIGSTOP. Returns false if it is not running. */
    public boolean pause(LocalNode node) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            Optional<StartedProcessHandle> found = process(node).findProcess();
            found.ifPresent(StartedProcessHandle::pause);
            return found.isPresent() && await(node, LocalNodeProcess.State.PAUSED);
        }
    }

    /** Resumes a paused node; a running node is not affected. Returns false if the node is stopped. */
    public boolean resume(LocalNode node) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            resumeIfPaused(node);
            return process(node).state() == LocalNodeProcess.State.RUNNING;
        }
    }

    /** Stops all nodes gracefully and concurrently, and kills any that do not stop in time. */
    public StopReport stopAll() {
        return stop(spec.allNodes());
    }

    /** Stops the given nodes gracefully and concurrently, and kills any that do not stop in time. They are not restarted. */
    public StopReport stop(List<LocalNode> nodes) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            return stopLocked(nodes);
        }
    }

    private StopReport stopLocked(List<LocalNode> nodes) {
        List<LocalNode> running =
                nodes.stream().filter(node -> !process(node).isFullyStopped()).toList();
        List<LocalNode> timedOut = signalAndAwait(running, LocalCluster::requestStop, STOP_TIMEOUT);
        List<LocalNode> survivors = signalAndAwait(timedOut, StartedProcessHandle::kill, SIGNAL_TIMEOUT);
        if (!survivors.isEmpty()) {
            throw new LocalClusterException("still running after SIGKILL: " + String.join(", ", ids(survivors)));
        }
        return new StopReport(ids(running), ids(timedOut));
    }

    /** Deletes every file of the cluster. All nodes must be stopped. */
    public void delete() {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            requireStopped("nothing was deleted");
            folder.delete(spec);
        }
    }

    /** Saves a spec with different ports and returns the updated cluster. All nodes must be stopped. */
    public LocalCluster moved(LocalClusterSpec movedSpec) {
        try (LocalClusterFileLock lock = LocalClusterFileLock.acquire(folder)) {
            requireStopped("nothing was moved");
            folder.create(movedSpec);
            return new LocalCluster(folder, movedSpec, clock);
        }
    }

    private void requireStopped(String advice) {
        for (LocalNodeProcess process : processes()) {
            if (!process.isFullyStopped()) {
                throw new LocalClusterException(process.node().id() + " is running; " + advice);
            }
        }
    }

    private void resumeIfPaused(LocalNode node) {
        process(node).findProcess().filter(StartedProcessHandle::isPaused).ifPresent(paused -> {
            paused.resume();
            await(node, LocalNodeProcess.State.RUNNING);
        });
    }

    /** Waits until a node's process reaches the given state, because signals take effect asynchronously. */
    private boolean await(LocalNode node, LocalNodeProcess.State state) {
        return PollingDeadline.of(clock, SIGNAL_TIMEOUT, POLL_INTERVAL)
                .await(() -> process(node).state() == state);
    }

    /** Waits until a newly started supervisor has started its node. */
    private void awaitStarted(LocalNodeProcess process) {
        PollingDeadline.of(clock, SIGNAL_TIMEOUT, POLL_INTERVAL)
                .await(() -> process.state() != LocalNodeProcess.State.STOPPED || !process.isSupervised());
    }

    /**
     * Signals nodes and waits until they and their supervisors have exited. A supervisor exits with its node once restarts are disabled.
     * Polls repeatedly, because a supervisor may be starting its node at this moment.
     *
     * @param signal sent once to each node process that is found
     * @return the nodes whose process or supervisor is still running at the timeout
     */
    private List<LocalNode> signalAndAwait(
            List<LocalNode> nodes, Consumer<StartedProcessHandle> signal, Duration limit) {
        nodes.forEach(node -> process(node).disableRestarts());
        List<LocalNode> left = new ArrayList<>(nodes);
        Set<Long> signalled = new HashSet<>();
        PollingDeadline.of(clock, limit, POLL_INTERVAL).await(() -> {
            left.removeIf(node -> process(node).isFullyStopped());
            left.forEach(node -> process(node)
                    .findProcess()
                    .filter(process -> signalled.add(process.pid()))
                    .ifPresent(signal));
            return left.isEmpty();
        });
        return left;
    }

    private static void requestStop(StartedProcessHandle process) {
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
