package io.serviceregistry.cli.command.xds;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Runs {@code xds bootstrap} in a directory that has the file {@code shop.token}. */
final class XdsBootstrapRunner {
    final Map<String, String> environment = new HashMap<>();

    private final Path directory;
    private RecordingTerminal terminal = new RecordingTerminal();

    XdsBootstrapRunner(Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(directory.resolve("shop.token"), "shop-secret\r\n");
    }

    /** Returns the standard output of a run that must succeed. */
    String print(String options) {
        assertThat(run(options)).as(err()).isZero();
        return terminal.out();
    }

    /** Returns the message of a run that must fail with a usage error. */
    String reject(String options) {
        assertThat(run(options)).as(err()).isEqualTo(2);
        assertThat(terminal.out()).isEmpty();
        return err();
    }

    /** Returns the standard error of the last run. */
    String err() {
        return terminal.err();
    }

    private int run(String options) {
        terminal = new RecordingTerminal();
        String[] args = ("xds bootstrap " + options).split(" ");
        ProcessContext context =
                new ProcessContext(environment, null, "registryctl", directory, terminal.terminal(), new ManualClock());
        return RegistryCtl.commandLine(context, args).execute(args);
    }
}
