package io.serviceregistry.cli.command.apply;

import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.ChangePlanner;
import io.serviceregistry.cli.apply.CheckRestartGuard;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.LockoutGuard;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.apply.PruneGuard;
import io.serviceregistry.cli.apply.file.ApplyFileReader;
import io.serviceregistry.cli.apply.file.ApplyFiles;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.InputFile;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.kv.KeyStoreDescription;
import io.serviceregistry.internal.file.TextFileReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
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
            "Create and update instances, grants, keys and quotas from files.",
            "The files form a named set, which owns the resources that it creates. All files and permissions are checked before the first write. A second run changes nothing."
        })
public final class ApplyCliCommand extends CliCommand {

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "DIR|FILE",
            converter = FileArgument.OrStream.class,
            description = "A YAML or JSON file, a directory tree of them, or - for standard input.")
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
                    "Also prune the keys of this namespace, which has no instances and is no longer in the files; '*' for all. Repeatable.")
    private List<String> pruneNamespaces = new ArrayList<>();

    @Option(names = "--allow-empty", description = "Let --prune delete the whole set if the files define no resources.")
    private boolean allowEmpty;

    @Option(
            names = "--prune-tokens",
            description = "Let --prune delete tokens that had no token-hash, instead of removing their rules.")
    private boolean pruneTokens;

    @Option(names = "--allow-lockout", description = "Allow changes of grants that remove your own access.")
    private boolean allowLockout;

    @Option(
            names = "--fail-on-drift",
            description = "With --dry-run, exit with 9 if the cluster differs from the files.")
    private boolean failOnDrift;

    @Override
    protected void execute() {
        checkOptions();
        try {
            apply(readFiles());
        } catch (DefinitionException e) {
            throw new CliException(CliExitCode.USAGE, "INVALID_FILE", e.getMessage() + "; nothing was changed");
        }
    }

    private void checkOptions() {
        if (!prune && (allowEmpty || pruneTokens || !pruneNamespaces.isEmpty())) {
            throw new IllegalArgumentException("--prune-tokens, --allow-empty and --prune-namespace need --prune");
        }
        if (failOnDrift && !runner.isDryRun()) {
            throw new IllegalArgumentException("--fail-on-drift needs --dry-run");
        }
    }

    /**
     * Rejects a resource of the namespace "default" if the environment names another. Moving it there instead would make the result of the
     * same files depend on the shell, and {@code --prune} would delete it from "default".
     */
    private void requireIntendedNamespace(ApplyFiles files) {
        String selected = session.namespaceVariable().orElse(InstanceKey.DEFAULT_NAMESPACE);
        for (ManagedResource resource : files.resources()) {
            String namespace = resource.id().namespace();
            if (namespace.equals(InstanceKey.DEFAULT_NAMESPACE) && !namespace.equals(selected)) {
                throw new IllegalArgumentException(files.locations().get(resource.id())
                        + ": the entry is in the namespace default, but REGISTRY_NAMESPACE is " + selected
                        + "; name the namespace in the entry, or unset the variable");
            }
        }
    }

    private void apply(ApplyFiles files) {
        requireIntendedNamespace(files);
        LiveResourceReader live = new LiveResourceReader(session.client());
        List<PlannedChange> plan = plan(files, live);
        if (runner.isDryRun()) { // otherwise the cluster rejects the largest value, which is written first
            checkValueSizes(files, live, plan);
        }
        plan.stream()
                .filter(PlannedChange::leavesUnowned)
                .forEach(
                        change -> session.noticeUnlessJson(
                                warning(
                                        files.locations().get(change.id()) + ": " + change.id()
                                                + " is equal, but this set does not own it and will not prune it: --adopt takes ownership")));
        if (failOnDrift && plan.stream().anyMatch(PlannedChange::isDrift)) {
            runner.print(session, plan);
            exitWith(CliExitCode.DRIFT.number());
        } else {
            runner.run(session, live, plan, files.locations());
        }
    }

    private List<PlannedChange> plan(ApplyFiles files, LiveResourceReader live) {
        ChangePlanner planner = new ChangePlanner(live.current(files.resources()));
        List<PlannedChange> plan = new ArrayList<>();
        files.resources().forEach(resource -> plan.add(planner.apply(resource, files.set(), adopt)));
        if (prune) {
            plan.addAll(deletions(files, live));
        }
        List<PlannedChange> permitted = allowLockout ? plan : LockoutGuard.protect(live, plan);
        List<PlannedChange> guarded = permitted.stream()
                .map(change -> pruneTokens ? change : PruneGuard.keepTokenSecret(change))
                .map(CheckRestartGuard::explain)
                .toList();
        checkEmptyDirectories(files, guarded);
        return guarded;
    }

    private List<PlannedChange> deletions(ApplyFiles files, LiveResourceReader live) {
        Set<String> namespaces = new HashSet<>(pruneNamespaces);
        boolean everywhere = namespaces.remove("*");
        if (everywhere && live.findKeyStore().isEmpty()) {
            throw new IllegalArgumentException(
                    "--prune-namespace '*' needs kv-read, and nodes with kv.enabled; name each namespace instead");
        }
        namespaces.add(InstanceKey.DEFAULT_NAMESPACE);
        namespaces.addAll(live.catalogNamespaces());
        files.resources().forEach(resource -> namespaces.add(resource.id().namespace()));
        namespaces.remove(""); // of grants and quotas
        ChangePlanner owned = new ChangePlanner(live.ownedBy(files.set(), namespaces));
        return owned.prune(files.set(), files.locations().keySet()).stream()
                .map(change -> everywhere ? change : PruneGuard.keepKeyOutside(namespaces, change))
                .toList();
    }

    private ApplyFiles readFiles() {
        ApplySet set = setName == null ? null : new ApplySet(setName);
        boolean piped = FileArgument.isStream(path);
        ApplyFiles files = piped
                ? ApplyFileReader.readStream(InputFile.read(path.toString(), TextFileReader::read), set, prune)
                : ApplyFileReader.read(path, set);
        if (prune) {
            requireWholeSet(files, piped);
        }
        Stream.concat(files.warnings().stream(), files.skipped().stream())
                .forEach(text -> session.terminal().notice(warning(text)));
        files.unrelated()
                .forEach(file -> session.noticeUnlessJson(
                        TerminalEscaper.escape(file + ": ignored, because it belongs to another tool")));
        return files;
    }

    /** Rejects input that is probably only a part of the set, because pruning would delete the rest. */
    private void requireWholeSet(ApplyFiles files, boolean piped) {
        String source = piped ? ApplyFileReader.STANDARD_INPUT : path.toString();
        if (!piped && !Files.isDirectory(path)) {
            throw new DefinitionException(source, "--prune needs the directory with all files of the set");
        }
        if (!files.namesSet()) {
            throw new DefinitionException(
                    source,
                    piped
                            ? "--prune needs the whole set, with 'set: NAME'"
                            : "--prune needs the top directory of the set, with 'set: NAME' in one of its files");
        }
        if (!files.skipped().isEmpty()) {
            throw new DefinitionException(files.skipped().get(0), "--prune could delete its resources");
        }
        if (files.resources().isEmpty() && !allowEmpty) {
            throw new DefinitionException(source, "defines no resources; to delete the whole set, add --allow-empty");
        }
    }

    /** Git does not create empty directories, except for submodules that were not fetched. */
    private static void checkEmptyDirectories(ApplyFiles files, List<PlannedChange> plan) {
        if (files.emptyDirectories().isEmpty()) {
            return;
        }
        for (PlannedChange change : plan) {
            if (change.action().isWrite() && !files.locations().containsKey(change.id())) {
                throw new DefinitionException(
                        files.emptyDirectories().get(0).toString(),
                        "is empty, like a submodule that was not fetched, and may have defined " + change.id()
                                + " (expected: its files; to prune anyway, remove the directory or add a .gitkeep)");
            }
        }
    }

    private static void checkValueSizes(ApplyFiles files, LiveResourceReader live, List<PlannedChange> plan) {
        KeyResource largest = plan.stream()
                .filter(change -> change.action() == Action.CREATE || change.action() == Action.UPDATE)
                .map(PlannedChange::resource)
                .filter(KeyResource.class::isInstance)
                .map(KeyResource.class::cast)
                .max(Comparator.comparingInt(key -> key.entry().value().length))
                .orElse(null);
        if (largest == null) {
            return;
        }
        int bytes = largest.entry().value().length;
        int limit = live.findKeyStore().map(KeyStoreDescription::maxValueBytes).orElse(KeyResource.MAX_VALUE_BYTES);
        if (bytes > limit) {
            throw new DefinitionException(
                    files.locations().get(largest.id()) + ": " + largest.id(),
                    bytes + " bytes (expected: at most " + limit + ", the cluster's kv.max-value-size)");
        }
    }

    private static String warning(String text) {
        return "warning: " + TerminalEscaper.escape(text);
    }
}
