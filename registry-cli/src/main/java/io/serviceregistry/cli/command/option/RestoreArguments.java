package io.serviceregistry.cli.command.option;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a restore or a recovery, which are passed on to {@code registry-node}. */
public final class RestoreArguments {
    @Option(
            names = "--beside-old",
            description = "Proceed although the original cluster may be running: if lost machines do not respond, or"
                    + " to test a backup with a restore.")
    private boolean besideOld;

    @Option(
            names = "--lock-wait",
            paramLabel = "DURATION",
            description = "How long the new cluster grants no locks, so that earlier holders stop first. Use the same"
                    + " value on all members. Default: the longest session TTL plus lock delay so far,"
                    + " and at least 3m.")
    private @Nullable String lockWait;

    public List<String> forNode() {
        List<String> arguments = new ArrayList<>();
        if (besideOld) {
            arguments.add("--beside-old");
        }
        if (lockWait != null) {
            arguments.addAll(List.of("--lock-wait", lockWait));
        }
        return arguments;
    }
}
