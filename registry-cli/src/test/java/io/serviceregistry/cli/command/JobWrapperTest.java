package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.common.InstallationPaths;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** {@code bin/job-wrapper.sh} reads the command line before the JVM starts, so it must agree with picocli on which options take a value. */
@EnabledOnOs(OS.LINUX)
class JobWrapperTest {
    private final Path here = Path.of("");
    private final CommandSpec program = RegistryCtl.commandLine(new ProcessContext(
                    Map.of(),
                    new InstallationPaths(here, here),
                    "registryctl",
                    here,
                    new RecordingTerminal().terminal(),
                    new ManualClock()))
            .getCommandSpec();

    @Test
    void findsTheCommandAfterEveryGlobalOption() throws Exception {
        for (String option : spellings(program)) {
            assertThat(runsJob(option + " lock name true")).as(option).isTrue();
            assertThat(runsJob(option + " get lock name")).as(option).isFalse();
        }
    }

    @Test
    void findsTheJobAfterEveryOptionOfRegister() throws Exception {
        for (String option : spellings(program.subcommands().get("register").getCommandSpec())) {
            assertThat(runsJob("register --keep-alive " + option + " payments true"))
                    .as(option)
                    .isTrue();
            assertThat(runsJob("register --keep-alive " + option + " payments"))
                    .as(option)
                    .isFalse();
        }
    }

    /** Returns each name of each option, with a value if it takes one. */
    private static List<String> spellings(CommandSpec command) {
        List<String> spellings = new ArrayList<>();
        for (OptionSpec option : command.options()) {
            if (option.usageHelp() || option.versionHelp()) {
                continue;
            }
            for (String name : option.names()) {
                spellings.add(name + " value".repeat(option.arity().min()));
                if (option.negatable()) {
                    spellings.add(command.negatableOptionTransformer().makeNegative(name, command));
                }
            }
        }
        assertThat(spellings).contains("--verbose");
        return spellings;
    }

    private static boolean runsJob(String arguments) throws IOException, InterruptedException {
        return new ProcessBuilder("bash", "-c", ". bin/job-wrapper.sh && runs_job " + arguments)
                        .start()
                        .waitFor()
                == 0;
    }
}
