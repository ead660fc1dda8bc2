package io.serviceregistry.cli.command.apply;

import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.apply.ResourceKind;
import io.serviceregistry.cli.apply.ResourceSelector;
import io.serviceregistry.cli.command.common.ServiceArguments;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.InstanceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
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
            paramLabel = ServiceArguments.SERVICE_OR_INSTANCE,
            description =
                    "Select the instances without a TTL of SERVICE, NAMESPACE/SERVICE or NAMESPACE/SERVICE/ID. The name may end in the wildcard *. Repeatable.")
    private List<String> services = new ArrayList<>();

    public String namespace() {
        return namespace.value();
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
        String missing = selectors.stream()
                .filter(selector -> found.stream().noneMatch(selector::matches))
                .map(selector -> selector + hint(selector))
                .collect(Collectors.joining(", and no "));
        if (!missing.isEmpty()) {
            throw new CliException(CliExitCode.NOT_FOUND, "NO_MATCH", source + " has no " + missing);
        }
    }

    /** Returns a hint if the name looks like one that the registry stores in another form. */
    private static String hint(ResourceSelector selector) {
        String name = selector.pattern().split("/", 2)[0];
        if (selector.kind() == ResourceKind.GRANT && !name.contains(":") && !name.equals("anonymous")) {
            return " (for a token, write token:" + name + ')';
        }
        if (selector.kind() != ResourceKind.INSTANCE) {
            return "";
        }
        if (!name.matches("[a-z0-9._*-]*")) {
            return " (Eureka names are stored in lower case, and a Consul name such as a:b as a_x003A_b)";
        }
        return name.equals(selector.pattern()) && !selector.namespace().equals(InstanceKey.DEFAULT_NAMESPACE)
                ? " (for one instance, write NAMESPACE/SERVICE/ID)"
                : "";
    }
}
