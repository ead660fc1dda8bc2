package io.serviceregistry.cli.compose;

import io.serviceregistry.internal.ReplicaIdSyntax;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Controls the registry nodes of a Docker Compose project, in any state. Queries Docker on every call. Not thread-safe. */
public final class ComposeProject {
    /** The environment variable that marks a container as a registry node and gives its node id. */
    private static final String NODE_ID = "REGISTRY_NODE_ID=";

    private static final String READ_REPLICA = "REGISTRY_NODE_ROLE=replica";

    /** Prints the service, and then the environment unless the container is from {@code compose run}, which is not a node. */
    private static final String INSPECT_FORMAT = "{{index .Config.Labels \"com.docker.compose.service\"}}"
            + "{{if ne (index .Config.Labels \"com.docker.compose.oneoff\") \"True\"}}"
            + "{{range .Config.Env}}\n{{.}}{{end}}{{end}}";

    /** The exit codes of registryctl for unusable files and for denied access. Retrying does not fix either. */
    private static final Set<Integer> PERMANENT_EXIT_CODES = Set.of(2, 7);

    private final ExternalProgram docker;
    private final ExternalProgram compose;
    private final Map<String, String> projectsByContainer = new HashMap<>();

    ComposeProject(ExternalProgram docker, ExternalProgram compose) {
        this.docker = docker;
        this.compose = compose;
    }

    /**
     * Returns the project that Compose selects from the given options, such as {@code --file}, the environment and the working directory.
     *
     * @throws ComposeException if Docker Compose is not installed
     */
    public static ComposeProject find(List<String> options) {
        ExternalProgram docker = new ExternalProgram(List.of("docker"));
        for (List<String> name : List.of(List.of("docker", "compose"), List.of("docker-compose"))) {
            if (new ExternalProgram(name).succeeds("version")) {
                return new ComposeProject(
                        docker,
                        new ExternalProgram(
                                Stream.concat(name.stream(), options.stream()).toList()));
            }
        }
        throw new ComposeException("neither 'docker compose' nor 'docker-compose' can be run");
    }

    /** Returns the nodes that have a container: the voters and then the read replicas, each sorted by node id. */
    public List<ComposeNode> nodes() {
        List<ComposeNode> nodes = new ArrayList<>();
        for (String container : compose.runChecked("ps", "--all", "-q").lines().toList()) {
            inspect(container).ifPresent(nodes::add);
        }
        nodes.sort(Comparator.comparing(ComposeNode::isReadReplica).thenComparing(ComposeNode::id));
        return nodes;
    }

    private Optional<ComposeNode> inspect(String container) {
        List<String> lines = docker.runChecked("inspect", "--format", INSPECT_FORMAT, container)
                .lines()
                .toList();
        String prefix = lines.stream().anyMatch(READ_REPLICA::equalsIgnoreCase) ? ReplicaIdSyntax.PREFIX : "";
        return lines.stream()
                .skip(1)
                .filter(line -> line.startsWith(NODE_ID))
                .findFirst()
                .map(line -> new ComposeNode(prefix + line.substring(NODE_ID.length()), lines.get(0), container));
    }

    /** Stops a node gracefully, within the project's stop grace period, and returns its exit code, which is 0 after a clean shutdown. */
    public int stop(ComposeNode node) {
        compose.runChecked("stop", node.service());
        return Integer.parseInt(docker.runChecked("inspect", "--format", "{{.State.ExitCode}}", node.container())
                .strip());
    }

    /** Starts a stopped node in its existing container. */
    public ComposeNode start(ComposeNode node) {
        compose.runChecked("start", node.service());
        return node;
    }

    /** Starts a stopped node in a new container with the current image and settings. Does not build the image. */
    public ComposeNode recreate(ComposeNode node) {
        compose.runChecked("up", "-d", "--no-deps", "--no-build", "--force-recreate", node.service());
        return nodes().stream()
                .filter(now -> now.service().equals(node.service()))
                .findFirst()
                .orElseThrow(() -> new ComposeException("the container of " + node.service() + " no longer exists"));
    }

    /** Returns the containers of a node's project in all profiles, sorted by name, except those of {@code compose run}. */
    public List<ComposeContainer> containers(ComposeNode node) {
        String project = projectsByContainer.computeIfAbsent(
                node.container(),
                id -> ComposeContainer.inspect(docker, List.of(id)).get(0).project());
        String ids = docker.runChecked(
                "ps",
                "--all",
                "-q",
                "--filter",
                "label=com.docker.compose.project=" + project,
                "--filter",
                "label=com.docker.compose.oneoff=False");
        return ComposeContainer.inspect(docker, ids.lines().toList());
    }

    public FaultJournal newJournal() {
        return new FaultJournal(docker, new ExternalProgram(List.of("nsenter")));
    }

    public ContainerFaultInjector faults(FaultJournal journal, DatacenterLink link) {
        return new ContainerFaultInjector(docker, journal, link);
    }

    /**
     * Returns the address at which this machine reaches a container port of a node.
     *
     * @throws ComposeException if the port is not published
     */
    public String publishedAddress(ComposeNode node, int port) {
        return docker.runChecked("port", node.container(), Integer.toString(port))
                .lines()
                .findFirst()
                .map(String::strip)
                .map(address -> address.replaceFirst("^0\\.0\\.0\\.0:", "127.0.0.1:"))
                .orElseThrow(() -> new ComposeException("port " + port + " of " + node.id() + " is not published"));
    }

    /** Returns the TCP ports of a node's container that are published, in ascending order. */
    public List<Integer> publishedPorts(ComposeNode node) {
        return docker.runChecked("port", node.container())
                .lines()
                .filter(line -> line.matches("[0-9]+/tcp .*"))
                .map(line -> Integer.valueOf(line.substring(0, line.indexOf('/'))))
                .distinct()
                .sorted()
                .toList();
    }

    /** Runs {@code cluster status} in a node's container and returns its JSON output, or empty if the command cannot run there. */
    public Optional<Status> status(ComposeNode node, ContainerCredentials credentials) {
        ExternalProgram.Result result =
                credentials.exec(docker, node.container(), "registryctl", "--output", "json", "cluster", "status");
        if (PERMANENT_EXIT_CODES.contains(result.exitCode())) {
            throw new ComposeException(
                    "registryctl in the container of " + node.id() + " failed: " + result.lastErrorLine());
        }
        return result.out().isBlank()
                ? Optional.empty()
                : Optional.of(new Status(result.exitCode() == 0, result.out()));
    }

    /**
     * The result of {@code cluster status} in a node's container.
     *
     * @param healthy whether all nodes are serving, there is one leader, and all state digests are equal
     * @param json the command's output
     */
    public record Status(boolean healthy, String json) {}
}
