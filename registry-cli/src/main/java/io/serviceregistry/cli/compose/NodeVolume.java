package io.serviceregistry.cli.compose;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The data directory of a node, in a volume of its Compose project. Files are accessed through a temporary container of the node's
 * image that has this volume only and no network, so the engine may be on another machine. Change files only while the node is down.
 */
final class NodeVolume {
    private static final String MOUNT_POINT = "/var/lib/registry";
    private static final String DATA = MOUNT_POINT + "/data";
    private static final String PROJECT = "\"com.docker.compose.project\"";
    private static final String INSPECT_FORMAT = "{{.Image}}\n{{.Config.User}}\n{{index .Config.Labels " + PROJECT
            + "}}\n" + "{{range .Mounts}}{{if eq .Destination \"" + MOUNT_POINT + "\"}}{{.Name}}{{end}}{{end}}\n";
    private static final Pattern SEGMENT = Pattern.compile(".*/log_(?:inprogress_(\\d{1,18})|(\\d{1,18})-\\d+)");

    private record Segment(String path, long firstIndex, boolean open) {}

    private final ExternalProgram shell;

    private NodeVolume(ExternalProgram shell) {
        this.shell = shell;
    }

    /**
     * Returns the volume of a node.
     *
     * @throws ComposeException if the node's data is not in a volume that its own project has created
     */
    static NodeVolume of(ExternalProgram docker, ComposeNode node) {
        String[] fields = docker.runChecked("inspect", "--format", INSPECT_FORMAT, node.container())
                .split("\n", -1);
        String project = fields.length < 4 ? "" : fields[2];
        String volume = fields.length < 4 ? "" : fields[3]; // a bind mount has no name
        if (project.isEmpty()
                || volume.isEmpty()
                || !docker.runChecked("volume", "inspect", "--format", "{{index .Labels " + PROJECT + "}}", volume)
                        .strip()
                        .equals(project)) {
            throw new ComposeException(MOUNT_POINT + " of " + node.id() + " is not a volume of its Compose project");
        }
        List<String> command = new ArrayList<>(docker.baseCommand());
        command.addAll(List.of("run", "--rm", "--interactive", "--network=none", "--read-only", "--cap-drop=ALL"));
        command.addAll(List.of("--no-healthcheck", "--log-driver=none", "--user=" + fields[1]));
        command.addAll(List.of("--volume=" + volume + ':' + MOUNT_POINT, "--entrypoint=bash", fields[0], "-c"));
        ExternalProgram shell = new ExternalProgram(command);
        if (shell.run("cat \"$0\"", DATA + "/node.properties")
                .out()
                .lines()
                .noneMatch(("node.id=" + node.id())::equals)) {
            throw new ComposeException(
                    DATA + " in the volume " + volume + " is not the data directory of " + node.id());
        }
        return new NodeVolume(shell);
    }

    /** Appends a torn record to the log. Does nothing if the node was killed between two segments, where it has no write in progress. */
    void tearLog(RandomGenerator random) {
        segmentsNewestFirst().stream()
                .filter(Segment::open)
                .findFirst()
                .ifPresent(segment -> edit(segment, bytes -> Optional.of(LogSegmentCorruptor.tear(bytes, random))));
    }

    /** Flips a bit in the newest segment that has a record. */
    void damageLog(RandomGenerator random) {
        for (Segment segment : segmentsNewestFirst()) {
            if (edit(segment, bytes -> LogSegmentCorruptor.flipBit(bytes, random))) {
                return;
            }
        }
    }

    /** Empties the data directory. Other files in the volume, such as backups, stay. */
    void wipe() {
        shell.runChecked("find \"$0\" -mindepth 1 -delete", DATA);
    }

    private List<Segment> segmentsNewestFirst() {
        return shell.runChecked("find \"$0\" -type f -name 'log_*'", DATA + "/raft")
                .lines()
                .map(SEGMENT::matcher)
                .filter(Matcher::matches)
                .map(name -> new Segment(
                        name.group(), Long.parseLong(name.group(name.group(1) != null ? 1 : 2)), name.group(1) != null))
                .sorted(Comparator.comparingLong(Segment::firstIndex).reversed())
                .toList();
    }

    /** Overwrites a segment in place with the result of {@code change}. Returns false if there is no result. */
    private boolean edit(Segment segment, Function<byte[], Optional<byte[]>> change) {
        try {
            Path copy = Files.createTempFile("registry-chaos-", ".segment");
            try {
                shell.runCheckedWith(builder -> builder.redirectOutput(copy.toFile()), "cat \"$0\"", segment.path());
                Optional<byte[]> changed = change.apply(Files.readAllBytes(copy));
                if (changed.isPresent()) {
                    Files.write(copy, changed.get());
                    shell.runCheckedWith(
                            builder -> builder.redirectInput(copy.toFile()), "cat 1<>\"$0\"", segment.path());
                }
                return changed.isPresent();
            } finally {
                Files.delete(copy);
            }
        } catch (IOException e) {
            throw new ComposeException("failed to copy " + segment.path() + " to a temporary file: " + e.getMessage());
        }
    }
}
