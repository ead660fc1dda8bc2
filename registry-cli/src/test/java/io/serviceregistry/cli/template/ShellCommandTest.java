package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ShellCommandTest {
    /** A proxy that a reload command starts could not be stopped with a signal that it inherits blocked. */
    @Test
    void theCommandHasNoBlockedSignal(@TempDir Path directory) {
        Path status = directory.resolve("status");
        String command = "exec grep SigBlk /proc/self/status >\"$1\"";

        new ShellCommand("reload", command, Duration.ofMinutes(1), Optional.empty()).run(List.of(status));

        assertThat(status).content().matches("SigBlk:\\s+0+\\n");
    }
}
