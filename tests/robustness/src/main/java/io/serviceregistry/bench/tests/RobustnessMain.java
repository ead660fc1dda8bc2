package io.serviceregistry.bench.tests;

import io.serviceregistry.bench.Main;
import io.serviceregistry.bench.robustness.checker.CheckHistoryCommand;
import io.serviceregistry.bench.robustness.scenario.FaultsCommand;
import io.serviceregistry.bench.soak.SoakCommand;
import picocli.CommandLine.Command;

/** The entry point of the commands of {@code registry-bench} that test the product. The launcher chooses it by the command's name. */
@Command(
        name = "registry-bench",
        subcommands = {FaultsCommand.class, CheckHistoryCommand.class, SoakCommand.class})
public final class RobustnessMain {
    private RobustnessMain() {}

    public static void main(String[] args) {
        Main.run(new RobustnessMain(), args);
    }
}
