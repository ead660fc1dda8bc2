package io.serviceregistry.cli.command.option;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.client.InstanceSelection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Command-line arguments that select the scope of a status override. An omitted id or an empty value, such as an unset shell
 * variable, never widens the scope.
 */
public final class OverrideScopeArguments {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name, with ID, --selector, --host or --zone.")
    private @Nullable String instanceService;

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "Id of the instance.")
    private @Nullable String id;

    @Option(names = "--service", paramLabel = "SERVICE", description = "Select all instances of this service.")
    private @Nullable String service;

    @Option(names = "--zone", paramLabel = "ZONE", description = "Select the instances in this zone.")
    private @Nullable String zone;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "Select the instances with this IP address or host name in an endpoint.")
    private @Nullable String host;

    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description = "Select the instances that match this selector, such as 'version=2'.")
    private @Nullable String selector;

    @Option(
            names = {"-A", "--all-namespaces"},
            description =
                    "Select instances in all namespaces. The default for a whole host or zone, unless REGISTRY_NAMESPACE is set.")
    private boolean allNamespaces;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    public InstanceSelection selection(CliInvocationContext session) {
        boolean narrowed = zone != null || host != null || selector != null;
        boolean valid =
                instanceService == null ? service != null || narrowed : service == null && (id == null) == narrowed;
        if (!valid) {
            throw invalid("specify SERVICE ID, or at least one of --service, --zone, --host and --selector");
        }
        String name = given("the service", service != null ? service : instanceService);
        if (allNamespaces && (!name.isEmpty() || hasNamespaceOption())) {
            throw invalid("--all-namespaces cannot be combined with a namespace or a service");
        }
        boolean everywhere = allNamespaces
                || (leavesNamespaceOpen() && session.namespaceVariable().isEmpty());
        return new InstanceSelection(
                everywhere ? InstanceSelection.ALL_NAMESPACES : namespace.value(),
                name,
                given("ID", id),
                given("--zone", zone),
                given("--host", host),
                given("--selector", selector));
    }

    /** Returns true if the arguments name a host or zone as a whole, without saying in which namespaces. */
    public boolean leavesNamespaceOpen() {
        return (host != null || zone != null)
                && service == null
                && instanceService == null
                && !allNamespaces
                && !hasNamespaceOption();
    }

    private boolean hasNamespaceOption() {
        return commandLine().getParseResult().hasMatchedOption("--namespace");
    }

    private String given(String label, @Nullable String value) {
        if (value != null && value.isBlank()) {
            throw invalid(label + " is empty");
        }
        return value == null ? "" : value;
    }

    private ParameterException invalid(String message) {
        return new ParameterException(commandLine(), message);
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(command).commandLine();
    }
}
