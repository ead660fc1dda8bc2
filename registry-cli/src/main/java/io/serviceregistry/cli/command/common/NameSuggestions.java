package io.serviceregistry.cli.command.common;

import io.serviceregistry.internal.spelling.EditDistance;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the commands or options that a user may have meant. Returns none rather than one that only has some letters in common. */
final class NameSuggestions {
    /** A longer list is no easier to read than the help. */
    private static final int MAX_SUGGESTIONS = 3;

    /** Shorter texts are the beginning of too many names. */
    private static final int MIN_PREFIX_LENGTH = 3;

    /** The words that other tools and the web UI use for a task, and the commands for that task, of which a group may have some. */
    private static final Map<List<String>, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry(List.of("ls", "list", "catalog"), List.of("services", "list")),
            Map.entry(
                    List.of("get", "lookup", "resolve", "find", "instances", "show", "describe", "info"),
                    List.of("discover", "instance", "get", "show", "status", "list")),
            Map.entry(List.of("add", "create", "set", "put"), List.of("register", "create", "set", "put")),
            Map.entry(
                    List.of("rm", "del", "delete", "remove", "unregister", "unset"),
                    List.of("deregister", "delete", "remove", "revoke", "clear")),
            Map.entry(List.of("heartbeat"), List.of("renew")),
            Map.entry(List.of("maint", "maintenance", "cordon"), List.of("drain")),
            Map.entry(List.of("uncordon"), List.of("undrain")),
            Map.entry(List.of("canary", "rollout", "rollback"), List.of("weight set")),
            Map.entry(List.of("snapshot"), List.of("backup")),
            Map.entry(List.of("acl", "policy"), List.of("grant", "token")),
            Map.entry(List.of("nodes", "peers"), List.of("members")),
            Map.entry(List.of("health"), List.of("cluster status", "status")),
            Map.entry(List.of("start"), List.of("cluster up")),
            Map.entry(List.of("stop"), List.of("cluster down", "down")),
            Map.entry(List.of("restart"), List.of("cluster rolling-restart", "rolling-restart")));

    private NameSuggestions() {}

    /** Returns the subcommands of {@code group} for a word that is none. Prefers a synonym, then a nested command, then a similar spelling. */
    static List<String> commands(CommandLine group, String typed) {
        String word = typed.toLowerCase(Locale.ROOT);
        Collection<String> names = group.getSubcommands().keySet();
        List<String> nested = group.getSubcommands().entrySet().stream()
                .flatMap(child ->
                        child.getValue().getSubcommands().keySet().stream().map(name -> child.getKey() + ' ' + name))
                .toList();
        List<String> synonyms = SYNONYMS.entrySet().stream()
                .filter(entry -> entry.getKey().contains(word))
                .flatMap(entry -> entry.getValue().stream())
                .filter(name -> names.contains(name) || nested.contains(name))
                .toList();
        return firstNonEmpty(
                names.contains(word) ? List.of(word) : List.of(),
                synonyms,
                nested.stream().filter(name -> name.endsWith(' ' + word)).toList(),
                similar(word, names));
    }

    /** Returns the long options of the command that resemble an unknown one, which may have a single dash or an attached value. */
    static List<String> options(CommandLine command, String typed) {
        List<String> names = command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .map(OptionSpec::names)
                .flatMap(Arrays::stream)
                .filter(name -> name.startsWith("--"))
                .map(name -> name.substring(2))
                .toList();
        String word = typed.replaceAll("(?s)^-+|=.*", "").toLowerCase(Locale.ROOT);
        return similar(word, names).stream().map(name -> "--" + name).toList();
    }

    /** Returns the names with the fewest typing errors, if at most every third character is wrong, or else those that begin with the word. */
    private static List<String> similar(String word, Collection<String> names) {
        int fewest = names.stream().mapToInt(name -> errors(word, name)).min().orElse(0);
        return firstNonEmpty(
                names.stream()
                        .filter(name -> fewest <= word.length() / 3 && errors(word, name) == fewest)
                        .toList(),
                names.stream()
                        .filter(name -> word.length() >= MIN_PREFIX_LENGTH && name.startsWith(word))
                        .toList());
    }

    /** Returns the edit distance, except that two swapped characters count as one error. */
    private static int errors(String word, String name) {
        int distance = EditDistance.between(word, name);
        boolean swapped = distance == 2
                && Arrays.equals(
                        word.chars().sorted().toArray(), name.chars().sorted().toArray());
        return swapped ? 1 : distance;
    }

    @SafeVarargs
    private static List<String> firstNonEmpty(List<String>... alternatives) {
        for (List<String> names : alternatives) {
            if (!names.isEmpty()) {
                return names.stream().limit(MAX_SUGGESTIONS).toList();
            }
        }
        return List.of();
    }
}
