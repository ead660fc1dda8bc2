package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.CheckResultOptionParser;
import io.serviceregistry.cli.command.option.InstanceArguments;
import io.serviceregistry.cli.command.option.ProbeOptions;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.UpdateAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code update} command, which changes the status, metadata, health checks or weight of an instance. */
@Command(
        name = "update",
        description = {
            "Update the status, metadata, checks or weight of an instance.",
            "Fields that are not specified stay unchanged."
        })
public final class UpdateCliCommand extends CliCommand {

    @Spec
    private @Nullable CommandSpec command;

    @Mixin
    private InstanceArguments instance = new InstanceArguments();

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "New status: STARTING, UP, DOWN, OUT_OF_SERVICE or DRAINING.")
    private @Nullable ReportedStatus status;

    @Option(
            names = "--meta",
            paramLabel = "KEY=VALUE",
            description = "Metadata entry. Repeatable. The given entries replace all existing metadata.")
    private @Nullable Map<String, String> metadata;

    @Option(
            names = "--check",
            paramLabel = "NAME=RESULT[:OUTPUT]",
            converter = CheckResultOptionParser.class,
            description =
                    "Self-reported health check. Repeatable. The given checks and probes replace all existing ones.")
    private List<Check> reported = new ArrayList<>();

    @Option(
            names = "--report-check",
            paramLabel = "NAME=RESULT[:OUTPUT]",
            converter = CheckResultOptionParser.class,
            description =
                    "Result of one existing check. The other checks stay unchanged. Cannot be combined with other changes.")
    private @Nullable Check result;

    @Mixin
    private ProbeOptions probes = new ProbeOptions();

    @Option(
            names = "--weight",
            paramLabel = "N",
            description = "Load-balancing weight, relative to the other instances.")
    private @Nullable Integer weight;

    @Option(names = "--lease", paramLabel = "N", description = "Update only if this is the instance's current lease.")
    private long lease;

    @Option(
            names = "--expected-revision",
            paramLabel = "REV",
            description = "Update only if the instance was last modified at this revision.")
    private long expectedRevision;

    @Override
    protected void execute() {
        List<Check> checks = probes.allChecks(reported);
        boolean changesFields = status != null || metadata != null || !checks.isEmpty() || weight != null;
        if (result != null) {
            if (changesFields || expectedRevision != 0) {
                throw new ParameterException(
                        Objects.requireNonNull(command).commandLine(),
                        "--report-check cannot be combined with other changes or --expected-revision");
            }
            print(session.client().reportCheck(instance.key(), lease, result.name(), result.status(), result.output()));
            return;
        }
        if (!changesFields) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(),
                    "nothing to update: specify --status, --meta, --check, --report-check, --probe or --weight");
        }
        InstanceUpdate update = new InstanceUpdate(
                instance.key(), lease, expectedRevision, status, metadata, checks.isEmpty() ? null : checks, weight);
        print(session.client().update(update));
    }

    private void print(UpdateAnswer response) {
        session.print(
                WriteResultJson.of(instance.key())
                        .put("revision", response.header().revision())
                        .put("modified_revision", response.modifiedRevision()),
                "Updated " + instance.key() + ": modified at revision " + response.modifiedRevision());
    }
}
