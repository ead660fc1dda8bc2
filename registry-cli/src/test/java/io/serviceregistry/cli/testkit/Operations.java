package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.command.common.CliCommand;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Names the commands and HTTP routes for tests that must cover all of them. {@link RpcCall} does the same for the RPCs. */
public final class Operations {
    private Operations() {}

    /** Returns every command of the program that is not only a group of subcommands. */
    public static List<CommandLine> commandsOf(CommandLine program) {
        boolean works = program.getSubcommands().isEmpty() || program.getCommand() instanceof CliCommand;
        return Stream.concat(
                        Stream.of(program).filter(own -> works),
                        program.getSubcommands().values().stream()
                                .distinct()
                                .flatMap(command -> commandsOf(command).stream()))
                .toList();
    }

    /** Returns the words that select a command, such as {@code kv put}. */
    public static String nameOf(CommandLine command) {
        return command.getCommandSpec().qualifiedName().replace("registryctl ", "");
    }

    /** Returns the pattern of the requests for a route. Eureka's routes have aliases: a version in the path, and an id with a slash. */
    public static String patternOf(String route) {
        return route.replaceFirst(" (/eureka)?/v2/", " /eureka/")
                        .replaceAll("/(:[^/]+|\\{[^}]+})", "/_")
                        .replace("/apps/_/_/_", "/apps/_/_")
                        .replace("/_", "/[^/ ]+")
                + "([? ].*)?";
    }
}
