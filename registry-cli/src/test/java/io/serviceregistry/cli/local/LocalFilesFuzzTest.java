package io.serviceregistry.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that any content of a local cluster's files is parsed, ignored, or reported as damaged. */
class LocalFilesFuzzTest {
    @TempDir
    private Path root;

    @Test
    void clusterSpecs() {
        String good = "nodes=3\nport-offset=100\ncluster-id=loc\\u0061l\ntls=true\nsecure=true\n";

        ParserFuzzer.bytes(getClass(), good.getBytes(UTF_8), LocalClusterException.class, bytes -> {
            Files.write(root.resolve("cluster.properties"), bytes);
            assertThat(new LocalClusterFolder(root).findSpec()).isPresent();
        });
    }

    @Test
    void supervisorFiles() {
        String good = "pid=2173\\u0031\nstarted=1767225600000\nrestarts=2\nlast-exit-code=73\ngave-up=false\n";

        ParserFuzzer.bytes(getClass(), good.getBytes(UTF_8), NeverThrown.class, bytes -> {
            Path file = Files.write(root.resolve("file"), bytes);
            PidFile.read(file);
            SupervisorState.read(file);
        });
    }
}
