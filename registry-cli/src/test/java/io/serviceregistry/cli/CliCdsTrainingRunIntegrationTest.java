package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.command.VersionCliCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If the training run fails, registryctl has no class archive, and starts slowly without saying why. */
class CliCdsTrainingRunIntegrationTest {
    @Test
    void runsItsCommandsWithAndWithoutTls(@TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Path classes = folder.resolve("classes");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:class+load:file=classes::filecount=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CliCdsTrainingRun.class.getName())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("REGISTRY_"));
        Process process = builder.start();
        if (!process.waitFor(4, TimeUnit.MINUTES)) {
            process.destroyForcibly();
        }

        assertThat(process.waitFor()).as(Files.readString(output)).isZero();
        assertThat(Files.readAllLines(output)).endsWith(VersionCliCommand.line());
        assertThat(Files.readAllLines(classes)).anyMatch(line -> line.contains(" sun.security.ssl.Finished "));
    }
}
