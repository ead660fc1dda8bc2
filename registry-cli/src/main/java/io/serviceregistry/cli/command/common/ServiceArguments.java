package io.serviceregistry.cli.command.common;

import io.serviceregistry.internal.ServiceName;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lets the arguments of every command name a service as {@code NAMESPACE/SERVICE}. */
public final class ServiceArguments {

    /** The label of an option that also takes {@code NAMESPACE/SERVICE/ID}. The command sees that as {@code SERVICE/ID}. */
    public static final String SERVICE_OR_INSTANCE = "SERVICE|INSTANCE";

    private ServiceArguments() {}

    /**
     * Moves the namespace of a command's {@code SERVICE} arguments into its {@code --namespace} option, so that the command sees plain
     * names. An option without a default value belongs to a command that spans namespaces, and that converts each name itself.
     *
     * @throws IllegalArgumentException if the arguments and the option name different namespaces
     */
    static void qualify(CommandSpec command, OptionSpec namespace) {
        if (namespace.initialValue() == null) {
            return;
        }
        List<ArgSpec> arguments = command.args().stream()
                .filter(argument -> namesService(argument)
                        && !argument.originalStringValues().isEmpty())
                .toList();
        if (arguments.isEmpty()) {
            return;
        }
        List<ServiceName> names =
                arguments.stream().flatMap(ServiceArguments::parse).toList();
        String selected = Objects.requireNonNull(namespace.getValue());
        if (!namespace.originalStringValues().isEmpty()) {
            names.forEach(name -> name.requireIn(selected));
        }
        Set<String> namespaces =
                names.stream().map(name -> name.namespaceOr(selected)).collect(Collectors.toSet());
        if (namespaces.size() > 1) {
            throw new IllegalArgumentException("SERVICE: " + names + " (expected: services of one namespace)");
        }
        namespace.setValue(namespaces.iterator().next());
        for (ArgSpec argument : arguments) {
            List<String> services = parse(argument).map(ServiceName::service).toList();
            argument.setValue(argument.isMultiValue() ? services : services.get(0));
        }
    }

    private static boolean namesService(ArgSpec argument) {
        return argument.paramLabel().equals(SERVICE_OR_INSTANCE)
                || (argument.paramLabel().equals("SERVICE")
                        && (!(argument instanceof OptionSpec option)
                                || option.longestName().equals("--service")));
    }

    private static Stream<ServiceName> parse(ArgSpec argument) {
        return argument.originalStringValues().stream()
                .map(argument.paramLabel().equals("SERVICE") ? ServiceName::parse : ServiceArguments::parseWithId);
    }

    /** An id may have slashes, and so may the zone in {@code zone:ZONE}. */
    private static ServiceName parseWithId(String name) {
        String[] parts = name.split("/", 3);
        if (parts[0].contains(":")) {
            return new ServiceName("", name);
        }
        return parts.length < 3 ? ServiceName.parse(name) : new ServiceName(parts[0], parts[1] + '/' + parts[2]);
    }
}
