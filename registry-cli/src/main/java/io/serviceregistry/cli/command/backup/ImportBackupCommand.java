package io.serviceregistry.cli.command.backup;

import io.serviceregistry.cli.apply.ChangePlanner;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.apply.ResourceKind;
import io.serviceregistry.cli.apply.ResourceSelector;
import io.serviceregistry.cli.apply.backup.BackupEntry;
import io.serviceregistry.cli.apply.backup.BackupResourceReader;
import io.serviceregistry.cli.command.apply.ChangePlanRunner;
import io.serviceregistry.cli.command.apply.ResourceSelectionOptions;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.BackupSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code backup import} command, which copies selected resources from a backup into the running cluster. */
@Command(
        name = "import",
        description = {
            "Undo a mistake: copy keys, instances or overrides from a backup into the running cluster.",
            "Creates the selected resources that are missing, and deletes nothing. It is safe to repeat. 'backup inspect --list' shows the names in a backup."
        })
public final class ImportBackupCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "FILE", description = "Path of the backup file.")
    private Path file = Path.of("");

    @Mixin
    private ResourceSelectionOptions selection = new ResourceSelectionOptions();

    @Option(
            names = "--overrides",
            paramLabel = "NAME",
            description =
                    "Select the status and weight overrides of SERVICE, SERVICE/ID or zone:ZONE. The name may end in the wildcard *. Repeatable.")
    private List<String> overrides = new ArrayList<>();

    @Option(names = "--overwrite", description = "Also replace the selected resources that differ from the backup.")
    private boolean overwrite;

    @Mixin
    private ChangePlanRunner runner = new ChangePlanRunner();

    @Override
    protected void execute() throws IOException {
        List<BackupEntry> entries = readSelected();
        LiveResourceReader live = new LiveResourceReader(session.client());
        ChangePlanner planner = new ChangePlanner(live.current(entries.stream()
                .filter(entry -> entry.exclusion().isEmpty())
                .map(BackupEntry::resource)
                .toList()));
        runner.run(
                session,
                live,
                entries.stream().map(entry -> plan(planner, entry)).toList(),
                Map.of());
    }

    private List<BackupEntry> readSelected() throws IOException {
        List<ResourceSelector> selectors = selection.selectors();
        overrides.forEach(
                name -> selectors.add(new ResourceSelector(ResourceKind.OVERRIDE, selection.namespace(), name)));
        if (selectors.isEmpty()) {
            throw new IllegalArgumentException("select what to import with --keys, --service or --overrides");
        }
        BackupSummary summary = BackupCliCommand.verified(session, file);
        Map<ResourceId, BackupEntry> entries = new TreeMap<>();
        BackupResourceReader.read(file, summary, session.clock().now(), entry -> {
            ResourceId id = entry.resource().id();
            if (selectors.stream().anyMatch(selector -> selector.matches(id))) {
                entries.put(id, entry);
            }
        });
        ResourceSelectionOptions.requireMatches(selectors, entries.keySet(), file.toString());
        session.noticeUnlessJson("Backup of cluster " + TerminalEscaper.escape(summary.clusterId()) + ", taken at "
                + summary.takenAt() + '.');
        return List.copyOf(entries.values());
    }

    private PlannedChange plan(ChangePlanner planner, BackupEntry entry) {
        if (!entry.exclusion().isEmpty()) {
            return new PlannedChange(PlannedChange.Action.SKIP, entry.resource(), null, entry.exclusion());
        }
        PlannedChange change = planner.restore(entry.resource(), overwrite);
        return change.reason().isEmpty()
                ? new PlannedChange(change.action(), change.resource(), change.current(), entry.warning())
                : change;
    }
}
