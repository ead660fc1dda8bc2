package io.serviceregistry.bench;

import io.serviceregistry.node.testkit.ReleasedNames;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Checks that scripts written for a released {@code registry-bench} still work with this version. */
class ReleasedCommandsTest {
    /**
     * The records that are serialized into the JSON file of {@code compare}, and partly into the JSON of other commands. Maps the prefix of
     * their keys in the list of released names to the current class name.
     */
    private static final Map<String, String> IN_JSON = Map.of(
            "report.Environment", "io.serviceregistry.bench.report.RunEnvironment",
            "report.Comparison", "io.serviceregistry.bench.report.PairedComparison",
            "peer.Plan", "io.serviceregistry.bench.benchmark.compare.ComparisonSettings");

    @Test
    void acceptsEveryReleasedCommandAndOption() {
        SortedSet<String> current = new TreeSet<>();
        add("registry-bench", new CommandLine(Main.class), current);
        ReleasedNames.assertKept("commands.txt", current);
    }

    private static void add(String name, CommandLine command, SortedSet<String> lines) {
        lines.add(name);
        for (OptionSpec option : command.getCommandSpec().options()) {
            for (String spelling : option.names()) {
                lines.add(name + ' ' + spelling + (option.arity().max() > 0 ? " VALUE" : ""));
            }
        }
        command.getSubcommands().forEach((word, subcommand) -> add(name + ' ' + word, subcommand, lines));
    }

    @Test
    void everyReleasedKeyOfAComparisonIsWritten() throws ClassNotFoundException {
        SortedSet<String> current = new TreeSet<>();
        for (Map.Entry<String, String> each : IN_JSON.entrySet()) {
            for (RecordComponent key : Class.forName(each.getValue()).getRecordComponents()) {
                current.add(each.getKey() + '.' + key.getName());
            }
        }
        ReleasedNames.assertKept("json-of-comparisons.txt", current);
    }
}
