package io.serviceregistry.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ClassPathMergerTest {
    private final Path directory;

    ClassPathMergerTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void theFirstResourceOfANameWinsAndAllServiceProvidersRemain() throws IOException {
        String first = jar("a.jar", Map.of("same", "a", "META-INF/services/S", "A"));
        String second = jar("b.jar", Map.of("same", "b", "other", "b", "META-INF/services/S", "B"));

        try (FileSystem merged = merge(first, second)) {
            assertThat(merged.getPath("same")).hasContent("a");
            assertThat(merged.getPath("other")).hasContent("b");
            assertThat(Files.readAllLines(merged.getPath("META-INF/services/S")))
                    .containsExactly("A", "B");
        }
    }

    @Test
    void aMultiReleaseJarContributesItsEntriesForThisJvm() throws IOException {
        String jar = jar(
                "a.jar",
                Map.of(
                        "META-INF/MANIFEST.MF", "Multi-Release: true\n",
                        "entry", "base",
                        "META-INF/versions/17/entry", "17",
                        "META-INF/versions/999/entry", "999"));

        try (FileSystem merged = merge(jar)) {
            assertThat(merged.getPath("entry")).hasContent("17");
        }
    }

    @Test
    void everyClassOfPicocliCanBeArchived() throws Exception {
        try (FileSystem merged = merge(jarOf(CommandLine.class));
                Stream<Path> files = Files.list(merged.getPath("picocli"))) {
            assertThat(files).isNotEmpty().allSatisfy(file -> {
                ClassModel model = ClassFile.of().parse(file);
                assertThat(model.majorVersion()).isGreaterThanOrEqualTo(ClassFile.JAVA_6_VERSION);
                assertThat(ClassFile.of().verify(model)).isEmpty();
            });
        }
    }

    @Test
    void onlyTheTlsClassesThatLackTheirLibraryLoseTheirMethods() throws Exception {
        try (FileSystem merged = merge(jarOf(SslContext.class))) {
            Path tls = merged.getPath("io/netty/handler/ssl");
            for (String name : List.of("OpenSslClientContext", "ConscryptAlpnSslEngine")) {
                assertThat(ClassFile.of().parse(tls.resolve(name + ".class")).methods())
                        .as(name)
                        .isEmpty();
            }
            for (String name : List.of("SslContext", "JdkSslClientContext", "SslHandler", "OpenSsl")) {
                assertThat(ClassFile.of().parse(tls.resolve(name + ".class")).methods())
                        .as(name)
                        .isNotEmpty();
            }
        }
    }

    private static String jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    private FileSystem merge(String... jars) throws IOException {
        Path merged = directory.resolve("merged.jar");
        ClassPathMerger.merge(List.of(jars), merged);
        return FileSystems.newFileSystem(merged);
    }

    private String jar(String name, Map<String, String> entries) throws IOException {
        Path jar = directory.resolve(name);
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue().getBytes(UTF_8));
            }
        }
        return jar.toString();
    }
}
