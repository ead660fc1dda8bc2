package io.serviceregistry.cli.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class LentCredentialsTest {
    @Test
    void aTokenIsInNoCommandLineAndGoneAfterTheCommand(@TempDir Path folder) throws IOException {
        Scripts scripts = new Scripts(folder);
        Program docker = scripts.program("docker", "while [ \"$1\" != c1 ]; do shift; done; shift; exec \"$@\"");
        LentCredentials lent = new LentCredentials();
        lent.addFile("TOKEN", "secret".getBytes(StandardCharsets.UTF_8));

        Program.Ended ended = lent.exec(docker, "c1", "sh", "-c", "cat $TOKEN; echo $TOKEN >&2; exit 7");

        assertThat(ended.out()).isEqualTo("secret");
        assertThat(ended.exitCode()).isEqualTo(7);
        assertThat(Path.of(ended.lastWords())).doesNotExist();
        assertThat(scripts.asked("docker").toString())
                .contains("--env TOKEN c1")
                .doesNotContain("secret");
    }
}
