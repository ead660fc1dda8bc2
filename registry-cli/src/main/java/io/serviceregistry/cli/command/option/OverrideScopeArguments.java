package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.OverrideScope;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Command-line arguments that select the scope of a status override within a namespace: {@code SERVICE ID}, {@code --service SERVICE} or
 * {@code --zone ZONE}. Omitting the id never selects the whole service.
 */
public final class OverrideScopeArguments {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Service name, to select a single instance.")
    private @Nullable String instanceService;

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "Id of the instance.")
    private @Nullable String id;

    @Option(names = "--service", paramLabel = "SERVICE", description = "Select all instances of this service.")
    private @Nullable String service;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Select all instances in this zone, across all services of the namespace.")
    private @Nullable String zone;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    public OverrideScope scope() {
        int given = (instanceService == null ? 0 : 1) + (service == null ? 0 : 1) + (zone == null ? 0 : 1);
        if (given != 1 || (instanceService != null && id == null)) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(),
                    "specify exactly one of SERVICE ID, --service SERVICE and --zone ZONE");
        }
        if (service != null) {
            return OverrideScope.service(namespace.value(), service);
        }
        return zone != null
                ? OverrideScope.zone(namespace.value(), zone)
                : OverrideScope.instance(new InstanceKey(
                        namespace.value(), Objects.requireNonNull(instanceService), Objects.requireNonNull(id)));
    }
}
