package io.serviceregistry.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ChildSignalMaskTest {
    @Test
    void childHasNoBlockedSignal() throws IOException {
        Process child = ChildSignalMask.start(new ProcessBuilder("bash", "-c", "grep SigBlk /proc/self/status"));

        assertThat(child.inputReader(UTF_8).readLine()).matches("SigBlk:\\s+0+");
    }
}
