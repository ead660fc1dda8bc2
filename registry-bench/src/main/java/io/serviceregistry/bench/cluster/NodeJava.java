package io.serviceregistry.bench.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * How a registry node is run as a process.
 *
 * @param javaHome the JDK or JRE that runs it
 * @param classPath the jars of the node: entries joined as {@code java -cp} takes them
 * @param mainClass what to run
 * @param flags flags of the JVM, the heap among them
 */
public record NodeJava(Path javaHome, String classPath, String mainClass, List<String> flags) {
    private static final String MAIN = "io.serviceregistry.node.boot.Main";
    private static final List<String> LOCAL_FLAGS =
            List.of("-Xms256m", "-Xmx512m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError");

    public NodeJava {
        flags = List.copyOf(flags);
    }

    /** The node that a checkout has built, on the Java that runs this program, with the heap of {@code registryctl cluster up}. */
    public static NodeJava ofCheckout(Path checkout) {
        return new NodeJava(
                Path.of(System.getProperty("java.home")),
                checkout.resolve("registry-node/target/dist/lib").resolve("*").toString(),
                MAIN,
                LOCAL_FLAGS);
    }

    /**
     * The same for nodes that are started again and again and live for minutes: compiled quickly rather than well, so that a
     * restart takes few of the cores that everybody shares.
     */
    public NodeJava startedOften() {
        return withFlags(List.of(
                "-Xms64m", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"));
    }

    /** The same with the flags of {@code registryctl cluster up}, whose {@code NodeJvm} says why. */
    public NodeJava asInALocalCluster() {
        List<String> local = new ArrayList<>(LOCAL_FLAGS);
        if (hasFewProcessors()) {
            local.add("-XX:TieredStopAtLevel=1");
        }
        return withFlags(local);
    }

    /** As {@code bin/registry-node} has it, which says why. */
    private static List<String> inlining() {
        return hasFewProcessors()
                ? List.of("-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6")
                : List.of();
    }

    private static boolean hasFewProcessors() {
        return Runtime.getRuntime().availableProcessors() <= 4;
    }

    /** The command that runs another program on this Java, with these flags. */
    public List<String> running(String jars, String program, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(javaHome.resolve("bin/java").toString()));
        command.addAll(inlining());
        command.addAll(flags);
        command.addAll(List.of("-cp", jars, program));
        command.addAll(List.of(arguments));
        return command;
    }

    /** The same with other flags. */
    public NodeJava withFlags(List<String> newFlags) {
        return new NodeJava(javaHome, classPath, mainClass, newFlags);
    }

    /** The same, running what an operator runs, whatever this runs. */
    NodeJava asShipped() {
        return new NodeJava(javaHome, classPath, MAIN, flags);
    }

    /** The command that runs a node on a configuration file, with more arguments of the node's. */
    List<String> command(Path config, String... more) {
        List<String> command = new ArrayList<>();
        command.add(javaHome.resolve("bin").resolve("java").toString());
        command.addAll(inlining());
        command.addAll(flags);
        String classes = System.getProperty("registry-bench.node-classes", ""); // by the script
        if (!classes.isEmpty()) {
            command.addAll(List.of("-XX:SharedArchiveFile=" + classes, "-Xlog:cds*=off"));
        }
        // Without it Ratis' own Netty hoards direct memory for each of its threads.
        command.add("-Dorg.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads=false");
        // From Java 24 on, Netty's use of both is reported at every start unless it is allowed. Java 17 takes the flags
        // too.
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"));
        command.addAll(List.of("-cp", classPath, mainClass, "--config", config.toString()));
        command.addAll(List.of(more));
        return command;
    }
}
