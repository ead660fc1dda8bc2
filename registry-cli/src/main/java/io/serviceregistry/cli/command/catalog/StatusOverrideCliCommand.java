package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.OverrideScopeArguments;
import io.serviceregistry.cli.output.ListedOverrides;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.StatusOverrideJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.StatusOverrideFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.ServiceName;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code override} commands, with which an operator overrides the status of the selected instances. */
@Command(
        name = "override",
        description = {
            "Manage status overrides, for maintenance or draining.",
            "An override lowers the status of the selected instances, regardless of the" + " status that they report."
        })
public final class StatusOverrideCliCommand extends CommandGroup {

    @Command(
            name = "set",
            description = {
                "Override the status of the selected instances.",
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
        private DrainRunner runner = new DrainRunner();

        @Override
        protected void execute() {
            runner.run(session, scope, status);
        }
    }

    @Command(
            name = "clear",
            description = {
                "Clear the override of the selected instances.",
                "Other overrides that apply to the same instances stay in effect. See 'override list'."
            })
    public static final class Clear extends CliCommand {

        @Mixin
        private OverrideScopeArguments scope = new OverrideScopeArguments();

        @Override
        protected void execute() {
            clear(session, scope);
        }
    }

    @Command(name = "list", description = "List the status overrides.")
    public static final class ListAll extends CliCommand {

        @Option(
                names = {"-n", "--namespace", "--ns"},
                paramLabel = "NAMESPACE",
                description = "Namespace to list. Default: REGISTRY_NAMESPACE, then all namespaces.")
        private String namespace = "";

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            var request = ListOverridesRequest.newBuilder()
                    .setNamespace(ServiceName.emptyIfAll(namespace))
                    .setPageSize(PagedListing.PAGE_SIZE)
                    .setRead(AdminCalls.readOptions(consistency.options()));
            var all = PagedListing.fetchAll(
                    token -> session.admin()
                            .inHomeOf(request.getNamespace())
                            .call(
                                    AdminServiceGrpc.getListOverridesMethod(),
                                    request.setPageToken(token).build()),
                    ListedOverrides::of,
                    ListOverridesResponse::getNextPageToken,
                    page -> AdminCalls.header(page.getHeader()));
            var json = StatusOverrideJson.of(all.header(), all.items());
            long now = all.header().registryTimeMillis();
            all.print(session, json, overrides -> StatusOverrideFormatter.table(overrides, now), "No overrides.");
        }
    }

    static void clear(CliInvocationContext session, OverrideScopeArguments arguments) {
        InstanceSelection scope = arguments.selection(session);
        try {
            clear(session, scope);
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.OVERRIDE_NOT_FOUND || !DrainRunner.isImplicitlyEverywhere(arguments, scope)) {
                throw DrainRunner.explained(e, arguments, scope);
            }
            // Release 1.3.0 stored the drain of the same arguments in this namespace.
            clear(
                    session,
                    new InstanceSelection(
                            InstanceKey.DEFAULT_NAMESPACE, "", "", scope.zone(), scope.host(), scope.selector()));
        }
    }

    private static void clear(CliInvocationContext session, InstanceSelection scope) {
        AnswerHeader header = session.client().undrain(scope);
        session.print(
                WriteResultJson.of(scope).put("revision", header.revision()),
                "Cleared the override of " + TerminalEscaper.escape(scope.toString()) + ": revision "
                        + header.revision());
    }
}
