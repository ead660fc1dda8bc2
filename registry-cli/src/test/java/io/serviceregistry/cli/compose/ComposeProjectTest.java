package io.serviceregistry.cli.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests against stub scripts that replace docker and compose and record their arguments. */
class ComposeProjectTest {
    @TempDir
    private Path directory;

    private StubPrograms scripts;
    private ComposeProject project;

    @BeforeEach
    void writePrograms() throws IOException {
        scripts = new StubPrograms(directory);
        ExternalProgram docker = scripts.program("docker", """
                case "$*" in
                  *ExitCode*) echo 137 ;;
                  inspect*c2) printf 'second\\nPATH=/bin\\nREGISTRY_NODE_ID=n2\\n' ;;
                  inspect*c4) printf 'edge\\nREGISTRY_NODE_ID=a\\nREGISTRY_NODE_ROLE=replica\\n' ;;
                  inspect*c1) printf 'first\\nREGISTRY_NODE_ID=n1\\n' ;;
                  inspect*) printf 'prometheus\\nPATH=/bin\\n' ;;
                  port*c1*7401) printf '0.0.0.0:27401\n[::]:27401\n' ;;
                  exec*) echo '{"leader":"n1"}'; exit 1 ;;
                esac
                """);
        ExternalProgram compose = scripts.program("compose", """
                case "$1" in
                  ps) printf 'c4\\nc2\\nc3\\nc1\\n' ;;
                  start) echo 'Starting first' >&2; echo 'no such container' >&2; exit 3 ;;
                esac
                """);
        project = new ComposeProject(docker, compose);
    }

    @Test
    void nodesAreTheContainersThatHaveANodeId() {
        assertThat(project.nodes())
                .containsExactly(
                        new ComposeNode("n1", "first", "c1"),
                        new ComposeNode("n2", "second", "c2"),
                        new ComposeNode("replica:a", "edge", "c4"));
    }

    @Test
    void stopReturnsTheExitCode() throws IOException {
        assertThat(project.stop(new ComposeNode("n1", "first", "c1"))).isEqualTo(137);
        assertThat(scripts.invocations("compose")).containsExactly("stop first");
    }

    @Test
    void aNewContainerIsFoundByItsService() throws IOException {
        assertThat(project.recreate(new ComposeNode("n2", "second", "of-before")))
                .isEqualTo(new ComposeNode("n2", "second", "c2"));
        assertThat(scripts.invocations("compose"))
                .containsExactly("up -d --no-deps --no-build --force-recreate second", "ps --all -q");
    }

    @Test
    void failureReportsExitCodeAndLastErrorLine() {
        assertThatThrownBy(() -> project.start(new ComposeNode("n1", "first", "c1")))
                .isInstanceOf(ComposeException.class)
                .hasMessageEndingWith("start first' exited with code 3: no such container");
    }

    @Test
    void aPublishedPortIsReachedOnThisMachine() {
        assertThat(project.publishedAddress(new ComposeNode("n1", "first", "c1"), 7401))
                .isEqualTo("127.0.0.1:27401");
        assertThatThrownBy(() -> project.publishedAddress(new ComposeNode("n1", "first", "c1"), 7402))
                .isInstanceOf(ComposeException.class)
                .hasMessage("port 7402 of n1 is not published");
    }

    @Test
    void returnsTheStatusOfAnUnhealthyCluster() throws IOException {
        assertThat(project.status(new ComposeNode("n1", "first", "c1"), new ContainerCredentials()))
                .hasValue(new ComposeProject.Status(false, "{\"leader\":\"n1\"}\n"));
        assertThat(scripts.invocations("docker")).containsExactly("exec c1 registryctl --output json cluster status");
    }
}
