package io.serviceregistry.cli.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Inspects and starts the process of one local node. Caches nothing: every call queries the operating system. */
public final class LocalNodeProcess {
    private static final long MAX_LOG_BYTES = 16L << 20; // checked at startup; one rotated log is kept

    private final LocalClusterSpec spec;
    private final LocalNode node;
    private final LocalNodePaths folder;

    LocalNodeProcess(LocalClusterSpec spec, LocalNode node, LocalNodePaths folder) {
        this.spec = spec;
        this.node = node;
        this.folder = folder;
    }

    /** The state of a node's process. */
    public enum State {
        /** The process does not exist. */
        STOPPED,
        RUNNING,
        /** The process is suspended by SIGSTOP, and does not respond until it is resumed. */
        PAUSED
    }

    public LocalNode node() {
        return node;
    }

    public State state() {
        return findProcess()
                .map(process -> process.isPaused() ? State.PAUSED : State.RUNNING)
                .orElse(State.STOPPED);
    }

    /** Returns true if neither the node's process nor its supervisor is running. */
    public boolean isFullyStopped() {
        // Check the supervisor first: once it has exited, no new node process can appear.
        return !isSupervised() && state() == State.STOPPED;
    }

    private Optional<StartedProcessHandle> findSupervisor() {
        return StartedProcessHandle.find(
                folder.supervisorPid(), folder.supervisor().toString());
    }

    Optional<StartedProcessHandle> findProcess() {
        return StartedProcessHandle.find(folder.pid(), folder.config().toString());
    }

    /** Returns an error message if another process uses one of the node's ports, or empty if all are free. */
    Optional<String> findBusyPort() {
        Map<String, Integer> ports = new LinkedHashMap<>(node.ports());
        if (spec.allApis()) {
            Stream.of(OptionalNodeApi.values()).forEach(api -> ports.put(api.title(), api.port(node, System.getenv())));
        }
        for (Map.Entry<String, Integer> port : ports.entrySet()) {
            try (ServerSocket probe = new ServerSocket()) {
                probe.bind(new InetSocketAddress(InetAddress.getByName(LocalNode.HOST), port.getValue()), 1);
            } catch (IOException e) {
                return Optional.of("port " + port.getValue() + " (" + port.getKey() + " of " + node.id()
                        + ") is in use by another process");
            }
        }
        return Optional.empty();
    }

    /** Returns true if a supervisor is running that restarts the node if it exits. */
    public boolean isSupervised() {
        return findSupervisor().isPresent();
    }

    /** Returns the state recorded by the node's supervisor, or empty if the node has no supervisor. */
    public Optional<SupervisorState> findSupervisorState() {
        return SupervisorState.read(folder.supervisorState());
    }

    /** Disables restarts of the node, so that its supervisor exits when the node does. */
    void disableRestarts() {
        try {
            if (Files.isDirectory(folder.root()) && !Files.exists(folder.keepStoppedMarker())) {
                Files.createFile(folder.keepStoppedMarker());
            }
        } catch (IOException e) {
            throw new LocalClusterException("cannot disable restarts of " + node.id() + ": " + e.getMessage());
        }
    }

    void allowRestarts() {
        try {
            Files.deleteIfExists(folder.keepStoppedMarker());
        } catch (IOException e) {
            throw new LocalClusterException(node.id() + " cannot be started: " + e.getMessage());
        }
    }

    /**
     * Starts the node in the background from its own copy of the jars. Neither the node nor its supervisor may be running.
     *
     * @param supervision the restart policy, or empty for no restarts
     */
    void start(NodeCommandLine jvm, Path distribution, Optional<RestartPolicy> supervision) {
        try {
            NodeConfigFile.write(spec, node, folder);
            linkJars(distribution);
            if (Files.exists(folder.log()) && Files.size(folder.log()) > MAX_LOG_BYTES) {
                Files.move(folder.log(), folder.rotatedLog(), StandardCopyOption.REPLACE_EXISTING);
            }
            Files.deleteIfExists(folder.pid());
            Files.deleteIfExists(folder.supervisorPid());
            Files.deleteIfExists(folder.supervisorState());
            allowRestarts();
            Map<String, String> variables = OptionalNodeApi.portVariables(node, System.getenv());
            if (supervision.isPresent()) {
                supervision.get().writeScript(folder, jvm.command(folder));
                Redirect log = Redirect.appendTo(folder.supervisorLog().toFile());
                List<String> command = List.of("/bin/sh", folder.supervisor().toString());
                DetachedProcess.start(command, variables, folder.root(), log, log, folder.supervisorPid());
            } else {
                Redirect log = Redirect.appendTo(folder.log().toFile());
                Redirect errors = Redirect.to(folder.errors().toFile());
                DetachedProcess.start(jvm.command(folder), variables, folder.root(), log, errors, folder.pid());
            }
        } catch (IOException e) {
            throw new LocalClusterException(node.id() + " cannot be started: " + e.getMessage());
        }
    }

    /** Returns the last lines of the node's standard error, which explain why it exited, or of its log if standard error is empty. */
    public List<String> lastOutput(int maxLines) {
        List<String> errors = tail(folder.errors(), maxLines);
        return errors.isEmpty() ? tail(folder.log(), maxLines) : errors;
    }

    public Path log() {
        return folder.log();
    }

    private void linkJars(Path distribution) throws IOException {
        LocalClusterFolder.deleteTree(folder.lib());
        Files.createDirectories(folder.lib());
        try (Stream<Path> jars = Files.list(distribution)) {
            for (Path jar : jars.toList()) {
                Path copy = folder.lib().resolve(jar.getFileName().toString());
                try {
                    Files.createLink(copy, jar);
                } catch (IOException | UnsupportedOperationException e) {
                    if (Files.isWritable(distribution)) {
                        Files.copy(jar, copy); // hard links cannot cross file systems
                    } else {
                        // In an installed package no build replaces the jars, and the class data archive is invalid for
                        // copies.
                        Files.createSymbolicLink(copy, jar.toAbsolutePath());
                    }
                }
            }
        }
    }

    private static List<String> tail(Path file, int maxLines) {
        try {
            if (!Files.exists(file)) {
                return List.of();
            }
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
            return lines.subList(Math.max(0, lines.size() - maxLines), lines.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
