package io.serviceregistry.bench.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstalledProgramsTest {
    @Test
    void onlyAnExecutableFileOnThePathReplacesTheDefault(@TempDir Path first, @TempDir Path second) throws IOException {
        String searchPath = first + File.pathSeparator + second;
        Files.createDirectory(first.resolve("etcd"));
        Path program = Files.createFile(second.resolve("etcd"));
        assertThat(InstalledPrograms.locate("etcd", searchPath)).isEqualTo(Path.of("/usr/bin/etcd"));

        assertThat(program.toFile().setExecutable(true)).isTrue();
        assertThat(InstalledPrograms.locate("etcd", searchPath)).isEqualTo(program);
    }
}
