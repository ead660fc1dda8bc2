package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.OverrideOptions;
import io.serviceregistry.cli.command.option.OverrideScopeArguments;
import io.serviceregistry.cli.output.json.StatusOverrideJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.StatusOverrideFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.OverrideAnswer;
import io.serviceregistry.client.OverridePage;
import io.serviceregistry.client.OverrideRequest;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.OverridesQuery;
import io.serviceregistry.client.StatusOverride;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code override} commands, with which an operator overrides the status of an instance, a service or a zone. */
@Command(
        name = "override",
        description = {
            "Manage status overrides, for maintenance or draining.",
            "An override lowers the status of an instance, a service or a zone, regardless of the"
                    + " status that the instances report."
        })
public final class StatusOverrideCliCommand extends CommandGroup {

    @Command(
            name = "set",
            description = {
                "Override the status of an instance, a service or a zone.",
                "The affected instances, including those registered later, are DRAINING, OUT_OF_SERVICE"
                        + " or DOWN until the override is cleared or expires. If several overrides apply, the"
                        + " lowest status wins. An override never raises a status and never hides an expired lease."
            })
    public static final class Set extends CliCommand {

        @Mixin
        private OverrideScopeArguments scope = new OverrideScopeArguments();

        @Option(
                names = "--status",
                required = true,
                paramLabel = "STATUS",
                description = "Status to set: DRAINING, OUT_OF_SERVICE or DOWN.")
        private EffectiveStatus status = EffectiveStatus.DRAINING;

        @Mixin
        private OverrideOptions options = new OverrideOptions();

        @Override
        protected void execute() {
            set(session, options.request(scope.scope(), status, session));
        }
    }

    @Command(
            name = "clear",
            description = {
                "Clear the override of an instance, a service or a zone.",
                "Other overrides that apply to the same instances stay in effect. See 'override list'."
            })
    public static final class Clear extends CliCommand {

        @Mixin
        private OverrideScopeArguments scope = new OverrideScopeArguments();

        @Override
        protected void execute() {
            clear(session, scope.scope());
        }
    }

    @Command(name = "list", description = "List the overrides of instances, services and zones.")
    public static final class ListAll extends CliCommand {

        @Option(
                names = {"-n", "--namespace", "--ns"},
                paramLabel = "NAMESPACE",
                description = "Namespace to list. Default: all namespaces.")
        private String namespace = "";

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            OverridesQuery query = OverridesQuery.all()
                    .withNamespace(namespace)
                    .withPageSize(PagedListing.PAGE_SIZE)
                    .withRead(consistency.options());
            PagedListing<StatusOverride> all = PagedListing.fetchAll(
                    token -> session.client().listOverrides(query.withPageToken(token)),
                    OverridePage::overrides,
                    OverridePage::nextPageToken,
                    OverridePage::header);
            var json = StatusOverrideJson.of(all.header(), all.items());
            long now = all.header().registryTimeMillis();
            all.print(session, json, overrides -> StatusOverrideFormatter.table(overrides, now), "No overrides.");
        }
    }

    static void set(CliInvocationContext session, OverrideRequest request) {
        OverrideAnswer response = session.client().overrideStatus(request);
        ObjectNode json = WriteResultJson.of(request.scope())
                .put("status", request.status().name())
                .put("revision", response.header().revision());
        response.registered().ifPresent(registered -> json.put("registered", registered));
        session.print(json, StatusOverrideFormatter.set(request, response));
    }

    static void clear(CliInvocationContext session, OverrideScope scope) {
        AnswerHeader header = session.client().clearOverride(scope);
        session.print(
                WriteResultJson.of(scope).put("revision", header.revision()),
                "Cleared the override of " + scope + ": revision " + header.revision());
    }
}
