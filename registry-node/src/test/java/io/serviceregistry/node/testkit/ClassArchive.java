package io.serviceregistry.node.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The archive of {@code registry-node/bin/class-archive}, which spares half of each start of a node's process. */
public final class ClassArchive {
    private ClassArchive() {}

    /** For a JVM like this one whose class path begins with the node's distribution. The first call after a build takes seconds. */
    public static List<String> flags(Path checkout) {
        ProcessBuilder script = new ProcessBuilder(
                checkout.resolve("registry-node/bin/class-archive").toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        try (BufferedReader said = script.start().inputReader()) {
            return said.lines()
                    .flatMap(archive -> Stream.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
