package io.serviceregistry.bench.soak;

import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.SystemCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs nodes on the loopback interface with the launcher of an unpacked tar.gz, which chooses the JVM options. */
record UnpackedPackage(Path home, Path javaHome) implements NodeEnvironment {

    static UnpackedPackage unpack(Path archive, Path home, Path javaHome) throws IOException {
        Files.createDirectories(home);
        SystemCommand.run(List.of(
                "tar",
                "-C",
                home.toString(),
                "--strip-components",
                "1",
                "-xzf",
                archive.toAbsolutePath().toString()));
        if (!Files.isExecutable(home.resolve("bin/registry-node"))) {
            throw new IOException("the archive has no bin/registry-node");
        }
        // Otherwise the node that is never restarted would be the only one without a class archive.
        if (!"off".equals(System.getenv("REGISTRY_CLASS_ARCHIVE"))) {
            SystemCommand.run(List.of(home + "/bin/class-archive", "node", javaHome + "/bin/java"));
        }
        return new UnpackedPackage(home, javaHome);
    }

    String version() throws IOException {
        return Files.readString(home.resolve("VERSION")).strip();
    }

    @Override
    public String host(String nodeId) {
        return LOOPBACK.host(nodeId);
    }

    /**
     * Replaces the JVM and its options with the launcher, and keeps the node's own arguments. The node gets a lower CPU priority than the
     * generator, whose few threads stand for the processors of a whole fleet.
     */
    @Override
    public List<String> command(String nodeId, List<String> command) {
        return Stream.concat(
                        Stream.of("nice", "-n", "4", "env", "JAVA_HOME=" + javaHome, home + "/bin/registry-node"),
                        command.stream().dropWhile(argument -> !argument.equals("--config")))
                .toList();
    }
}
