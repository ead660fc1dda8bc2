package io.serviceregistry.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SingleVoterClusterTest {
    @Test
    void aRunningNodeThatIsTheOnlyVoterIsHealthy() {
        RecordingTerminal terminal = new RecordingTerminal();
        var context = new ProcessContext(
                Map.of(), null, "registryctl", Path.of("."), terminal.terminal(), new SystemCliClock());
        try (EmbeddedRegistry registry = EmbeddedRegistry.start()) {
            String[] args = {"cluster", "status", "--wait", "1m", "--address", registry.address()};

            assertThat(RegistryCtl.commandLine(context, args).execute(args))
                    .as(terminal.out() + terminal.err())
                    .isZero();
            assertThat(terminal.out()).containsPattern("\nHealthy: the leader is \\S+, the only voter\\.\n$");
        }
    }
}
