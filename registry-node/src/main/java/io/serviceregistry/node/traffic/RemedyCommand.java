package io.serviceregistry.node.traffic;

import io.serviceregistry.internal.ShellQuoting;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds a {@code registryctl} command line that runs as printed, whichever characters the names contain. Not thread-safe. */
final class RemedyCommand {

    private final String name;
    private final List<String> parameters;
    private final StringBuilder options = new StringBuilder();

    /** Starts a command. Empty parameters are omitted. */
    private RemedyCommand(String name, String... parameters) {
        this.name = name;
        this.parameters = Stream.of(parameters).filter(each -> !each.isEmpty()).toList();
    }

    static String renew(InstanceKey key) {
        return onInstance("renew", key).line();
    }

    static String update(InstanceKey key, String option, String value) {
        return onInstance("update", key).option(option, value).line();
    }

    static String releaseHold(ServiceKey key) {
        return new RemedyCommand("hold release", key.service())
                .in(key.namespace())
                .line();
    }

    static String undrain(OverrideScope scope) {
        RemedyCommand wide = new RemedyCommand("undrain").in(scope.namespace());
        return scope.map(
                        instance -> onInstance("undrain", instance),
                        service -> wide.option("--service", service.service()),
                        zone -> wide.option("--zone", zone.zone()),
                        group -> wide.option("--service", group.service())
                                .option("--zone", group.zone())
                                .option("--host", group.host())
                                .option("--selector", group.selector().text()))
                .line();
    }

    static String clearWeight(WeightScope scope) {
        RemedyCommand command = new RemedyCommand(
                        "weight clear", scope.service().service(), scope.instanceId())
                .in(scope.service().namespace())
                .option("--selector", scope.selector());
        return (scope.instanceId().isEmpty() && !scope.hasSelector() ? command.flag("--all") : command).line();
    }

    private static RemedyCommand onInstance(String name, InstanceKey key) {
        return new RemedyCommand(name, key.service().service(), key.instanceId())
                .in(key.service().namespace());
    }

    private RemedyCommand in(String namespace) {
        return namespace.equals(InstanceGroup.ALL_NAMESPACES) ? flag("--all-namespaces") : option("-n", namespace);
    }

    private RemedyCommand option(String option, String value) {
        return value.isEmpty()
                ? this
                : flag(option + (value.startsWith("-") ? '=' : ' ') + ShellQuoting.quoteForDisplay(value));
    }

    private RemedyCommand flag(String text) {
        options.append(' ').append(text);
        return this;
    }

    private String line() {
        String words = parameters.stream()
                .map(each -> ' ' + ShellQuoting.quoteForDisplay(each))
                .collect(Collectors.joining());
        boolean resemblesOption = parameters.stream().anyMatch(each -> each.startsWith("-"));
        return "registryctl " + name + (resemblesOption ? options + " --" + words : words + options);
    }
}
