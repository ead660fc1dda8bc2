package io.serviceregistry.cli.compose;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps that revert the active faults. Each is written to a file before its fault is injected, so that the next run can revert what a
 * killed run has left. A step may therefore find nothing to revert. The lock on the file excludes other runs. Thread-safe.
 */
public final class FaultJournal implements AutoCloseable {
    /** A command that reverts a change. The names are stored in the file. */
    enum Undo {
        START("start"),
        UNPAUSE("unpause"),
        CONNECT("network connect"),
        UPDATE("update"),
        DELETE_IPV4_RULE("iptables"),
        DELETE_IPV6_RULE("ip6tables");

        private final String command;

        Undo(String command) {
            this.command = command;
        }
    }

    /** One line of the file. No argument contains a space. */
    private record Step(Undo undo, String container, String arguments) {}

    private final ExternalProgram docker;
    private final ExternalProgram nsenter;
    private final List<Step> steps = new ArrayList<>();
    private @Nullable RandomAccessFile file;

    FaultJournal(ExternalProgram docker, ExternalProgram nsenter) {
        this.docker = docker;
        this.nsenter = nsenter;
    }

    /**
     * Opens the file of a project, and reverts the faults that it lists for the given containers. Returns true if there were any.
     *
     * @throws ComposeException if another run uses the project, or a fault cannot be reverted
     */
    public synchronized boolean recover(Path directory, List<ComposeContainer> containers, Consumer<String> notice) {
        String project = containers.get(0).project();
        Path path = directory.resolve(project + ".faults");
        try {
            Files.createDirectories(directory);
            RandomAccessFile opened = new RandomAccessFile(path.toFile(), "rw");
            if (!tryLock(opened)) {
                opened.close();
                throw new ComposeException(
                        "another chaos run uses the project " + project + ": wait for it, or stop it");
            }
            file = opened;
            for (String line = opened.readLine(); line != null; line = opened.readLine()) {
                parse(line).ifPresent(steps::add);
            }
        } catch (IOException e) {
            notice.accept("If this run is killed, its fault will stay, because " + path
                    + " cannot be written. Set XDG_STATE_HOME.");
        }
        Map<String, String> names =
                containers.stream().collect(Collectors.toMap(ComposeContainer::id, ComposeContainer::name));
        steps.removeIf(step -> !names.containsKey(step.container()));
        boolean found = !steps.isEmpty();
        if (found) {
            notice.accept("reverting a fault that an earlier run left in "
                    + steps.stream()
                            .map(step -> names.get(step.container()))
                            .distinct()
                            .collect(Collectors.joining(", ")));
        }
        revert();
        return found;
    }

    /** Records how to revert a change that is about to be made. */
    synchronized void add(Undo undo, String container, String... arguments) {
        steps.add(new Step(undo, container, String.join(" ", arguments)));
        save();
    }

    /** Throws if this process may not use a container's firewall, in which case it could not complete a recorded step either. */
    void requireFirewall(String container) {
        nsenter.runChecked(firewallCommand(Undo.DELETE_IPV4_RULE, processOf(container), "-S INPUT"));
    }

    /** Records a firewall rule, and inserts it in the network namespace of a container. */
    synchronized void insertRule(Undo undo, String container, String rule) {
        if (undo == Undo.DELETE_IPV6_RULE) { // a step that ip6tables cannot revert would block later runs
            nsenter.runChecked(firewallCommand(undo, processOf(container), "-S INPUT"));
        }
        add(undo, container, rule);
        nsenter.runChecked(firewallCommand(undo, processOf(container), "-I " + rule));
    }

    /** Runs every step, even if another fails. The failed ones stay for the next call. */
    synchronized void revert() {
        ComposeException failure = null;
        for (Step step : List.copyOf(steps)) {
            try {
                run(step);
                steps.remove(step);
            } catch (ComposeException e) {
                failure = e;
            }
        }
        save();
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    private void run(Step step) {
        try {
            if (step.undo() == Undo.DELETE_IPV4_RULE || step.undo() == Undo.DELETE_IPV6_RULE) {
                nsenter.runChecked(firewallCommand(step.undo(), processOf(step.container()), "-D " + step.arguments()));
            } else {
                docker.runChecked((step.undo().command + ' ' + step.arguments() + ' ' + step.container()).split(" +"));
            }
        } catch (ComposeException e) {
            if (!isAlreadyReverted(step)) {
                throw e;
            }
        }
    }

    private boolean isAlreadyReverted(Step step) {
        return switch (step.undo()) {
            case START, UPDATE -> false; // these commands are idempotent
            case UNPAUSE -> inspect(step.container(), "{{.State.Paused}}").equals("false");
            case CONNECT ->
                inspect(step.container(), "{{range $name, $_ := .NetworkSettings.Networks}}{{$name}}\n{{end}}")
                        .lines()
                        .anyMatch(network -> step.arguments().endsWith(' ' + network));
            case DELETE_IPV4_RULE, DELETE_IPV6_RULE -> {
                String process = processOf(step.container());
                yield process.equals("0") // the rules ended with the container
                        || (nsenter.succeeds(firewallCommand(step.undo(), process, "-S INPUT"))
                                && !nsenter.succeeds(firewallCommand(step.undo(), process, "-C " + step.arguments())));
            }
        };
    }

    /** Asks Docker each time, because the process id of a restarted container may now belong to another program. */
    private String processOf(String container) {
        return inspect(container, "{{.State.Pid}}");
    }

    private String inspect(String container, String format) {
        return docker.runChecked("inspect", "--format", format, container).strip();
    }

    private static String[] firewallCommand(Undo undo, String process, String arguments) {
        return ("-t " + process + " -n " + undo.command + " -w " + arguments).split(" ");
    }

    private void save() {
        if (file == null) {
            return;
        }
        try {
            file.seek(0);
            file.writeBytes(steps.stream()
                    .map(step -> step.undo() + " " + step.container() + ' ' + step.arguments() + '\n')
                    .collect(Collectors.joining()));
            file.setLength(file.getFilePointer());
        } catch (IOException e) {
            throw new ComposeException("the list of active faults cannot be saved: " + e.getMessage());
        }
    }

    private static Optional<Step> parse(String line) {
        String[] fields = line.split(" ", 3);
        return Stream.of(Undo.values())
                .filter(undo -> fields.length == 3 && undo.name().equals(fields[0]))
                .findFirst()
                .map(undo -> new Step(undo, fields[1], fields[2]));
    }

    private static boolean tryLock(RandomAccessFile file) throws IOException {
        try {
            return file.getChannel().tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }
}
