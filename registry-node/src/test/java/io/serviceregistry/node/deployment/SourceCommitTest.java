package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code .mvn/commit} finds the commit in each form that the sources can have. */
class SourceCommitTest {
    @TempDir
    private Path clone;

    private String commit;

    @BeforeEach
    void createClone() throws Exception {
        Assumptions.assumeFalse(shell("command -v git || true").isEmpty(), "needs Git");
        // These tests may themselves run from an archive, in which the placeholder has been replaced.
        String script =
                DeploymentFiles.text(".mvn/commit").replaceFirst("archived='\\w+'", "archived='\\$Format:%H\\$'");
        Files.writeString(Files.createDirectory(clone.resolve(".mvn")).resolve("commit"), script);
        Files.writeString(clone.resolve(".gitattributes"), DeploymentFiles.text(".gitattributes"));
        shell("git init -q; git add .; git -c user.name=a -c user.email=a@localhost commit -qm first");
        commit = shell("git rev-parse --short=8 HEAD");
    }

    @Test
    void aCloneReportsUncommittedChanges() throws Exception {
        assertThat(shell("sh .mvn/commit")).isEqualTo(commit);
        assertThat(shell("echo >>.gitattributes; sh .mvn/commit")).isEqualTo(commit + ".dirty");
    }

    @Test
    void aSourceArchiveNeedsNoRepository() throws Exception {
        assertThat(shell("git archive --prefix=src/ HEAD | tar x; rm -rf .git; sh src/.mvn/commit"))
                .isEqualTo(commit);
    }

    @Test
    void theContextOfAnImageBuildNeedsOnlyTheReferences() throws Exception {
        String withoutObjects = "mv .git/objects .; sh .mvn/commit; mv objects .git";
        assertThat(shell(withoutObjects)).isEqualTo(commit);
        assertThat(shell("git pack-refs --all; " + withoutObjects)).isEqualTo(commit);
        assertThat(shell("git checkout -q --detach; " + withoutObjects)).isEqualTo(commit);
    }

    @Test
    void aCopyInsideAnotherRepositoryIsUnknownUnlessTheCommitIsGiven() throws Exception {
        assertThat(shell("mkdir copy; cp -r .mvn copy; sh copy/.mvn/commit")).isEqualTo("unknown");
        assertThat(shell("SOURCE_COMMIT=0123456789abcdef sh copy/.mvn/commit")).isEqualTo("01234567");
    }

    private String shell(String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script)
                .directory(clone.toFile())
                .redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }
}
