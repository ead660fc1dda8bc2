package io.serviceregistry.cli.command.option;

import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.internal.ShellQuoting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that select a Docker Compose project. Without them, the project in the working directory is used. */
public class ComposeProjectOptions {
    @Option(names = "--compose-file", paramLabel = "FILE", description = "Compose file, passed to Compose as --file.")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description = "Environment file, passed to Compose as --env-file.")
    private @Nullable Path environment;

    @Option(
            names = "--project",
            paramLabel = "NAME",
            description = "Project name, passed to Compose as --project-name.")
    private @Nullable String project;

    /** Returns the nodes of the project, and fails if it has no voter. */
    public static List<ComposeNode> nodes(ComposeProject project) {
        List<ComposeNode> nodes = project.nodes();
        if (nodes.stream().allMatch(ComposeNode::isReadReplica)) {
            throw new CliException(
                    CliExitCode.NOT_FOUND,
                    "NO_NODES",
                    "the Compose project has no registry nodes: start them with 'docker compose up'");
        }
        return nodes;
    }

    /** Returns the given options as text for a command line of {@code registryctl}, each preceded by a space. */
    public final String asArguments() {
        StringBuilder text = new StringBuilder();
        files.forEach(file -> text.append(" --compose-file ").append(ShellQuoting.quoteIfNeeded(file)));
        if (environment != null) {
            text.append(" --env-file ").append(ShellQuoting.quoteIfNeeded(environment));
        }
        if (project != null) {
            text.append(" --project ").append(ShellQuoting.quoteIfNeeded(project));
        }
        return text.toString();
    }

    public final List<String> composeArguments() {
        List<String> options = new ArrayList<>();
        files.forEach(file -> options.addAll(List.of("--file", file.toString())));
        if (environment != null) {
            options.addAll(List.of("--env-file", environment.toString()));
        }
        if (project != null) {
            options.addAll(List.of("--project-name", project));
        }
        return options;
    }
}
