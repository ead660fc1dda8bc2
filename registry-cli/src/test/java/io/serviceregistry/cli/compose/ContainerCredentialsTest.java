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
class ContainerCredentialsTest {
    @Test
    void tokenIsNotOnTheCommandLineAndIsDeletedAfterwards(@TempDir Path folder) throws IOException {
        StubPrograms scripts = new StubPrograms(folder);
        ExternalProgram docker =
                scripts.program("docker", "while [ \"$1\" != c1 ]; do shift; done; shift; exec \"$@\"");
        ContainerCredentials credentials = new ContainerCredentials();
        credentials.addFile("TOKEN", "secret".getBytes(StandardCharsets.UTF_8));

        ExternalProgram.Result result =
                credentials.exec(docker, "c1", "sh", "-c", "cat $TOKEN; echo $TOKEN >&2; exit 7");

        assertThat(result.out()).isEqualTo("secret");
        assertThat(result.exitCode()).isEqualTo(7);
        assertThat(Path.of(result.lastErrorLine())).doesNotExist();
        assertThat(scripts.invocations("docker").toString())
                .contains("--env TOKEN c1")
                .doesNotContain("secret");
    }
}
