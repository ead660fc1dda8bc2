package io.serviceregistry.cli.command.backup;

import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.LockoutGuard;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.ResourceKind;
import io.serviceregistry.cli.apply.ResourceSelector;
import io.serviceregistry.cli.apply.backup.BackupResourceReader;
import io.serviceregistry.cli.apply.backup.BackupSelection;
import io.serviceregistry.cli.apply.backup.ImportPlanner;
import io.serviceregistry.cli.command.apply.ChangePlanRunner;
import io.serviceregistry.cli.command.apply.ResourceSelectionOptions;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.InputFile;
import io.serviceregistry.cli.command.common.ServiceArguments;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.internal.backup.BackupSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code backup import} command, which copies selected resources from a backup into the running cluster. */
@Command(
        name = "import",
        description = {
            "Undo a mistake: copy keys, instances, overrides or grants from a backup into the running cluster.",
            "Creates the selected resources that are missing, and deletes nothing. It is safe to repeat. 'backup inspect --list' shows the names in a backup."
        })
public final class ImportBackupCommand extends CliCommand {

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            converter = FileArgument.OrStream.class,
            description = "Path of the backup file, or - for standard input.")
    private Path file = Path.of("");

    @Mixin
    private ResourceSelectionOptions selection = new ResourceSelectionOptions();

    @Option(
            names = "--overrides",
            paramLabel = ServiceArguments.SERVICE_OR_INSTANCE,
            description =
                    "Select the status and weight overrides of a service or an instance, named as for --service, or of zone:ZONE or host:HOST. The name may end in the wildcard *. Repeatable.")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--grants",
            paramLabel = "WHO",
            description =
                    "Select a grant, such as token:NAME. Its token becomes valid again, even if it was revoked on purpose. The name may end in the wildcard *. Repeatable.")
    private List<String> grants = new ArrayList<>();

    @Option(names = "--with-ttl", description = "Also import the selected Consul and Eureka instances that have a TTL.")
    private boolean withTtl;

    @Option(names = "--overwrite", description = "Also replace the selected resources that differ from the backup.")
    private boolean overwrite;

    @Option(
            names = "--allow-lockout",
            description = "Overwrite a grant even if the caller loses permissions that the import needs.")
    private boolean allowLockout;

    @Mixin
    private ChangePlanRunner runner = new ChangePlanRunner();

    @Override
    protected void execute() throws IOException {
        BackupSelection selected = readSelected();
        LiveResourceReader live = new LiveResourceReader(session.client());
        ImportPlanner planner = new ImportPlanner(session.client(), live, session.clock(), overwrite, withTtl);
        List<PlannedChange> plan = planner.plan(selected);
        runner.run(
                session,
                live,
                allowLockout ? plan : LockoutGuard.protect(live, plan),
                plan.stream().collect(Collectors.toMap(PlannedChange::id, change -> file.toString())));
        planner.requireComplete();
    }

    private BackupSelection readSelected() throws IOException {
        List<ResourceSelector> selectors = selection.selectors();
        overrides.forEach(
                name -> selectors.add(new ResourceSelector(ResourceKind.OVERRIDE, selection.namespace(), name)));
        grants.forEach(who -> selectors.add(new ResourceSelector(ResourceKind.GRANT, "", who)));
        if (selectors.isEmpty()) {
            throw new IllegalArgumentException("select what to import with --keys, --service, --overrides or --grants");
        }
        Path content = InputFile.seekable(session, file);
        BackupSummary summary = BackupCliCommand.verified(session, content);
        BackupSelection selected = new BackupSelection(selectors);
        BackupResourceReader.read(content, summary, session.clock().now(), selected::offer);
        ResourceSelectionOptions.requireMatches(
                selectors,
                selected.entries().stream().map(entry -> entry.resource().id()).toList(),
                file.toString());
        session.noticeUnlessJson("Backup of cluster " + TerminalEscaper.escape(summary.clusterId()) + ", taken at "
                + summary.takenAt() + '.');
        return selected;
    }
}
