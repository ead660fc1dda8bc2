package io.serviceregistry.cli.local;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command line of a node.
 *
 * @param javaHome the JDK or JRE that runs it
 * @param classes the archive of {@code registry-node/bin/class-archive}; empty for none
 */
public record NodeJvm(Path javaHome, String classes) {
    private static final String MAIN = "io.serviceregistry.node.boot.Main";
    private static final int FEW_PROCESSORS = 4;

    /** Without an archive of classes. */
    public NodeJvm(Path javaHome) {
        this(javaHome, "");
    }

    /** The Java that runs this program, with the archive that {@code bin/registryctl} has found for it. */
    public static NodeJvm ofThisProcess() {
        return new NodeJvm(
                Path.of(System.getProperty("java.home", "")), System.getProperty("registryctl.node-classes", ""));
    }

    /** The command that becomes the node. */
    List<String> command(NodeFolder folder) {
        return command(folder.lib(), folder.config());
    }

    /** The command that makes a node's data directory of a backup, and ends. */
    List<String> restoreCommand(Path lib, Path config, Path backup, boolean beside) {
        List<String> command = command(lib, config);
        command.addAll(List.of("--restore", backup.toString()));
        if (beside) {
            command.add("--beside-old");
        }
        return command;
    }

    /**
     * Where the nodes share few processors, their optimizing compilers need minutes of full load, and meanwhile code runs that counts
     * for them, at a third of the speed. The quick compiler alone is done in seconds.
     */
    static List<String> compiler(int processors) {
        return processors <= FEW_PROCESSORS ? List.of("-XX:TieredStopAtLevel=1") : List.of();
    }

    private List<String> command(Path lib, Path config) {
        List<String> command = new ArrayList<>();
        command.add(javaHome.resolve("bin").resolve("java").toString());
        command.addAll(List.of("-Xms256m", "-Xmx512m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
        command.addAll(compiler(Runtime.getRuntime().availableProcessors()));
        // Without it Ratis' own Netty hoards direct memory for each of its threads.
        command.add("-Dorg.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads=false");
        // From Java 24 on, Netty's use of both is reported at every start unless it is allowed. Java 17 takes the flags
        // too.
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"));
        if (!classes.isEmpty()) {
            // It fits a node's own jars where they are hard links: a JVM compares files, not their names.
            command.addAll(List.of("-XX:SharedArchiveFile=" + classes, "-Xlog:cds*=off"));
        }
        command.add("-cp");
        command.add(lib.resolve("*").toString());
        command.add(MAIN);
        command.add("--config");
        command.add(config.toString());
        return command;
    }
}
