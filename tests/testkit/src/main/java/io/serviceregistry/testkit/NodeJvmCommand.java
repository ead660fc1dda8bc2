package io.serviceregistry.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The JVM command line of a registry node.
 *
 * @param javaHome the JDK or JRE that runs the node
 * @param classPath the node's jars, in the format of {@code java -cp}
 * @param mainClass the class to run
 * @param flags JVM flags, including the heap size
 */
public record NodeJvmCommand(Path javaHome, String classPath, String mainClass, List<String> flags) {
    private static final String MAIN = "io.serviceregistry.node.boot.Main";
    private static final List<String> LOCAL_FLAGS =
            List.of("-Xms256m", "-Xmx512m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError");
    private static final boolean FEW_PROCESSORS = Runtime.getRuntime().availableProcessors() <= 4;

    public NodeJvmCommand {
        flags = List.copyOf(flags);
    }

    /** Returns the node built in a checkout, on the current JDK, with the heap of {@code registryctl cluster up}. */
    public static NodeJvmCommand ofCheckout(Path checkout) {
        return new NodeJvmCommand(
                Path.of(System.getProperty("java.home")),
                checkout.resolve("registry-node/target/dist/lib").resolve("*").toString(),
                MAIN,
                LOCAL_FLAGS);
    }

    /** Returns the node of the checkout that contains the working directory, tuned for fast starts. */
    public static NodeJvmCommand forTests() {
        return ofEnclosingCheckout().withClassArchive();
    }

    static NodeJvmCommand ofEnclosingCheckout() {
        return ofCheckout(enclosingCheckout()).withFastStartFlags();
    }

    /** Returns a copy for short-lived nodes that restart often: C1 only, so that a restart uses little CPU. */
    public NodeJvmCommand withFastStartFlags() {
        return withFlags(List.of(
                "-Xms64m", "-Xmx384m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"));
    }

    /** Returns a copy with the flags that the launcher of a checkout gives a production node on this machine. */
    public NodeJvmCommand withProductionFlags(Path checkout) {
        String script = "JAVA_HOME=$1; . \"$0\"; find_java; node_flags; printf '%s\\n' \"${flags[@]}\"";
        String defaults = checkout.resolve("registry-node/bin/jvm.sh").toString();
        return withFlags(SystemCommand.run(List.of("bash", "-c", script, defaults, javaHome.toString()))
                .lines()
                .filter(line -> line.startsWith("-"))
                .toList());
    }

    public NodeJvmCommand withFlags(List<String> newFlags) {
        return new NodeJvmCommand(javaHome, classPath, mainClass, newFlags);
    }

    public NodeJvmCommand plusFlags(List<String> more) {
        List<String> all = new ArrayList<>(flags);
        all.addAll(more);
        return withFlags(all);
    }

    /**
     * Returns a copy that uses the class data archive of the enclosing checkout, which halves the start time. The first
     * call after a build creates the archive and takes seconds. Adds no flags if the archive cannot be created.
     */
    public NodeJvmCommand withClassArchive() {
        Path script = enclosingCheckout().resolve("registry-node/bin/class-archive");
        // Bash may print a warning, about the locale for example, before the script prints the path.
        return SystemCommand.run(List.of(script.toString(), executable()))
                .lines()
                .filter(line -> line.endsWith(".jsa"))
                .findFirst()
                .map(archive -> plusFlags(List.of("-XX:AOTCache=" + archive, "-Xlog:cds*=off,aot*=off")))
                .orElse(this);
    }

    /** Returns a copy that runs another main class. Its classes go last, because the archive needs the jars first. */
    public NodeJvmCommand withMain(String newMainClass, Path classes) {
        return new NodeJvmCommand(javaHome, classPath + File.pathSeparator + classes, newMainClass, flags);
    }

    /** Returns a copy that runs the node's own main class. */
    public NodeJvmCommand withDefaultMain() {
        return new NodeJvmCommand(javaHome, classPath, MAIN, flags);
    }

    /** Returns the command that runs the node with the given arguments. */
    public List<String> command(String... arguments) {
        String archive = System.getProperty("registry-bench.node-classes", ""); // set by bin/registry-bench
        return plusFlags(archive.isEmpty() ? List.of() : List.of("-XX:AOTCache=" + archive, "-Xlog:cds*=off,aot*=off"))
                .plusFlags(List.of(
                        // Otherwise the Netty shaded into Ratis caches direct memory for each of its threads.
                        "-Dorg.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads=false",
                        // Java warns at every start unless Netty may use both.
                        "--enable-native-access=ALL-UNNAMED",
                        "-Dsun.misc.unsafe.memory.access=allow"))
                .commandFor(sortedClassPath(), mainClass, arguments);
    }

    /** Returns the command that runs any program on this JDK with these flags. */
    public List<String> commandFor(String jars, String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(executable()));
        if (FEW_PROCESSORS) { // as in bin/jvm.sh, which explains the limits
            command.addAll(List.of("-XX:FreqInlineSize=50", "-XX:InlineSmallCode=500", "-XX:MaxInlineLevel=6"));
        }
        command.addAll(flags);
        command.addAll(List.of("-cp", jars, program));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Expands wildcards in the order of the launcher, which is the only order that the class archive fits. */
    private String sortedClassPath() {
        return Stream.of(classPath.split(File.pathSeparator))
                .flatMap(entry -> {
                    File[] jars = entry.endsWith("/*")
                            ? new File(entry).getParentFile().listFiles()
                            : null;
                    return jars == null
                            ? Stream.of(entry)
                            : Stream.of(jars).map(File::getPath).sorted();
                })
                .collect(Collectors.joining(File.pathSeparator));
    }

    private String executable() {
        return javaHome.resolve("bin/java").toString();
    }

    /** Tests run in the directory of their module, which may be nested in another module. */
    public static Path enclosingCheckout() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(directory.resolve("registry-node"))) {
            directory = Objects.requireNonNull(directory.getParent(), "the working directory is not in a checkout");
        }
        return directory;
    }
}
