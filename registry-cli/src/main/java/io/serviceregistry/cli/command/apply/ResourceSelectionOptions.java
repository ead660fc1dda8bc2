package io.serviceregistry.cli.command.apply;

import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.apply.ResourceKind;
import io.serviceregistry.cli.apply.ResourceSelector;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.InstanceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select keys and instances of one namespace. */
public final class ResourceSelectionOptions {

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = "--keys",
            paramLabel = "PREFIX",
            description = "Select the keys that start with this text; '' selects all. Repeatable.")
    private List<String> prefixes = new ArrayList<>();

    @Option(
            names = "--service",
            paramLabel = "SERVICE[/ID]",
            description = "Select instances without a TTL. The name may end in the wildcard *. Repeatable.")
    private List<String> services = new ArrayList<>();

    public String namespace() {
        return namespace.value().isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : namespace.value();
    }

    /** Returns a mutable list with one selector for each option. */
    public List<ResourceSelector> selectors() {
        List<ResourceSelector> selectors = new ArrayList<>();
        prefixes.forEach(prefix -> selectors.add(new ResourceSelector(ResourceKind.KEY, namespace(), prefix)));
        services.forEach(service -> selectors.add(new ResourceSelector(ResourceKind.INSTANCE, namespace(), service)));
        return selectors;
    }

    /** Fails if a selector matches none of the resources, which usually means a typing error or the wrong namespace. */
    public static void requireMatches(List<ResourceSelector> selectors, Collection<ResourceId> found, String source) {
        for (ResourceSelector selector : selectors) {
            if (found.stream().noneMatch(selector::matches)) {
                throw new CliException(CliExitCode.NOT_FOUND, "NO_MATCH", source + " has no " + selector);
            }
        }
    }
}
