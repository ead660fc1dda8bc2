package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.WeightScope;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command-line arguments that select the scope of a weight override. Omitting the id never selects the whole service. */
public final class WeightScopeArguments {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "Id of a single instance.")
    private String id = "";

    @Option(names = "--all", description = "Select all instances of the service.")
    private boolean all;

    @Mixin
    private SelectorOption selector = new SelectorOption();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    public WeightScope scope() {
        if ((id.isEmpty() ? 0 : 1) + (selector.value().isBlank() ? 0 : 1) + (all ? 1 : 0) != 1) {
            throw new IllegalArgumentException("specify exactly one of ID, --selector and --all");
        }
        return new WeightScope(namespace.value(), service, id, selector.value());
    }
}
