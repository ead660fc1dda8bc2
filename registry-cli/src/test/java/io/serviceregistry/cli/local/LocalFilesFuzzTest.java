package io.serviceregistry.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Fuzz;
import io.serviceregistry.node.testkit.Fuzz.NoRefusal;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that any content of a local cluster's files is parsed, ignored, or reported as damaged. */
class LocalFilesFuzzTest {
    @TempDir
    private Path root;

    @Test
    void plans() {
        String good = "nodes=3\nport-offset=100\ncluster-id=loc\\u0061l\ntls=true\nsecure=true\n";

        Fuzz.bytes(getClass(), good.getBytes(UTF_8), LocalClusterException.class, bytes -> {
            Files.write(root.resolve("cluster.properties"), bytes);
            assertThat(new StateFolder(root).findPlan()).isPresent();
        });
    }

    @Test
    void whatASupervisorWrites() {
        String good = "pid=2173\\u0031\nstarted=1767225600000\nrestarts=2\nlast-exit-code=73\ngave-up=false\n";

        Fuzz.bytes(getClass(), good.getBytes(UTF_8), NoRefusal.class, bytes -> {
            Path file = Files.write(root.resolve("file"), bytes);
            PidFile.read(file);
            Restarts.read(file);
        });
    }
}
