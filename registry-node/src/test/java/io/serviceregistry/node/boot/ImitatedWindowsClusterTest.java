package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.testkit.LongForm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs an embedded registry in a JVM that reports Windows as its system. Windows could not delete a file that is still open or mapped. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
@LongForm
class ImitatedWindowsClusterTest {
    @Test
    void anEmbeddedRegistryRestartsAndLeavesNoFileOpenOrMapped(@TempDir Path directory) throws Exception {
        NodeProcessRunner runner = new NodeProcessRunner(directory);
        String data = directory.toRealPath().resolve("data").toString();

        NodeProcessRunner.ExitResult result = runner.awaitExit(runner.start(Application.class, data));

        assertThat(result.exitCode()).as("%s", result.errorLines()).isZero();
        assertThat(Files.readAllLines(Path.of(data + ".in-use"))).isNotEmpty().noneMatch(file -> file.contains(data));
    }

    /** Starts and closes a registry twice, and records the files that the process uses after each close. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            var unused = ExtendedSocketOptions.TCP_KEEPIDLE; // this class of the JDK must see the real system
            System.setProperty("os.name", "Windows 11");
            DurableFiles.fsync(Path.of("/proc")); // fails unless directories are skipped
            List<String> inUse = new ArrayList<>();
            for (int run = 0; run < 2; run++) {
                EmbeddedRegistry.start(Path.of(arguments[0])).close();
                inUse.addAll(Files.readAllLines(Path.of("/proc/self/maps")));
                for (File descriptor : new File("/proc/self/fd").listFiles()) {
                    inUse.add(descriptor.getCanonicalPath());
                }
            }
            Files.write(Path.of(arguments[0] + ".in-use"), inUse);
            System.exit(0);
        }
    }
}
