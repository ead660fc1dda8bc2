package io.serviceregistry.cli.command.apply;

import io.serviceregistry.cli.agent.definition.DefinitionException;
import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.ChangePlanner;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.file.ApplyFileReader;
import io.serviceregistry.cli.apply.file.ApplyFiles;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.InstanceKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code apply} command, which makes the cluster match configuration files. */
@Command(
        name = "apply",
        description = {
            "Create and update instances, grants and keys from files.",
            "The files form a named set, which owns the resources that it creates. All files and permissions are checked before the first write. A second run changes nothing."
        })
public final class ApplyCliCommand extends CliCommand {

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "DIR|FILE",
            description = "A YAML or JSON file, or a directory tree of them.")
    private Path path = Path.of("");

    @Option(names = "--set", paramLabel = "NAME", description = "Name of the set, if no file has 'set: NAME'.")
    private @Nullable String setName;

    @Mixin
    private ChangePlanRunner runner = new ChangePlanRunner();

    @Option(
            names = "--adopt",
            description = "Overwrite and take ownership of existing resources that the files define.")
    private boolean adopt;

    @Option(
            names = "--prune",
            description = "Delete the resources that the set owns and the directory no longer defines.")
    private boolean prune;

    @Option(
            names = "--prune-namespace",
            paramLabel = "NAMESPACE",
            description =
                    "Also prune the keys of this namespace, which has no instances and is no longer in the files. Repeatable.")
    private List<String> pruneNamespaces = new ArrayList<>();

    @Option(names = "--allow-empty", description = "Let --prune delete the whole set if the files define no resources.")
    private boolean allowEmpty;

    @Override
    protected void execute() {
        if (!prune && (allowEmpty || !pruneNamespaces.isEmpty())) {
            throw new IllegalArgumentException("--allow-empty and --prune-namespace need --prune");
        }
        if (path.toString().isEmpty()) { // most likely an unset shell variable
            throw new IllegalArgumentException("--file: empty (expected: a directory or a file)");
        }
        ApplyFiles files = readFiles();
        LiveResourceReader live = new LiveResourceReader(session.client());
        ChangePlanner planner = new ChangePlanner(live.current(files.resources()));
        List<PlannedChange> plan = new ArrayList<>();
        files.resources().forEach(resource -> plan.add(planner.apply(resource, files.set(), adopt)));
        if (prune) {
            plan.addAll(new ChangePlanner(live.ownedBy(files.set(), namespaces(files)))
                    .prune(files.set(), files.locations().keySet()));
        }
        plan.replaceAll(live.permissions()::preventLockout);
        runner.run(session, live, plan, files.locations());
    }

    private ApplyFiles readFiles() {
        try {
            ApplyFiles files = ApplyFileReader.read(path, setName == null ? null : new ApplySet(setName));
            if (prune) {
                requireWholeSet(files);
            }
            Stream.concat(
                            files.warnings().stream(),
                            files.skipped().stream()
                                    .map(file -> file + ": skipped (expected: *.yaml, *.yml or *.json)"))
                    .forEach(warning -> session.terminal().notice("warning: " + TerminalEscaper.escape(warning)));
            return files;
        } catch (DefinitionException e) {
            throw new CliException(CliExitCode.USAGE, "INVALID_FILE", e.getMessage() + "; nothing was changed");
        }
    }

    /** Rejects input that is probably only a part of the set, because pruning would delete the rest. */
    private void requireWholeSet(ApplyFiles files) {
        if (!Files.isDirectory(path)) {
            throw new DefinitionException(path.toString(), "--prune needs the directory with all files of the set");
        }
        if (!files.namesSet()) {
            throw new DefinitionException(
                    path.toString(),
                    "--prune needs the top directory of the set, with 'set: NAME' in one of its files");
        }
        if (!files.skipped().isEmpty()) {
            throw new DefinitionException(
                    files.skipped().get(0).toString(),
                    "is not read, so --prune could delete its resources (expected: *.yaml, *.yml or *.json)");
        }
        if (files.resources().isEmpty() && !allowEmpty) {
            throw new DefinitionException(
                    path.toString(), "defines no resources; to delete the whole set, add --allow-empty");
        }
    }

    private Set<String> namespaces(ApplyFiles files) {
        Set<String> namespaces = new HashSet<>(pruneNamespaces);
        namespaces.add(InstanceKey.DEFAULT_NAMESPACE);
        files.resources().forEach(resource -> namespaces.add(resource.id().namespace()));
        namespaces.remove(""); // of grants
        return namespaces;
    }
}
