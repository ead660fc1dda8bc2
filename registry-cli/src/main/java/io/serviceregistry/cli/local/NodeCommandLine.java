package io.serviceregistry.cli.local;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line of a local node. The launcher script chooses the JVM flags, and gives a local node only the C1 compiler.
 *
 * @param javaHome the JDK or JRE that runs the node
 * @param launcher the script {@code bin/registry-node}
 */
public record NodeCommandLine(Path javaHome, Path launcher) {
    /** Uses the Java installation that runs registryctl, and the launcher that {@code bin/registryctl} has found. */
    public static NodeCommandLine ofThisProcess() {
        return new NodeCommandLine(
                Path.of(System.getProperty("java.home", "")),
                Path.of(System.getProperty("registryctl.node-launcher", "registry-node")));
    }

    List<String> command(LocalNodePaths folder) {
        return command(folder.lib(), folder.config(), List.of());
    }

    /** Runs the launcher through bash, because env would treat a launcher path that contains "=" as a variable assignment. */
    List<String> command(Path lib, Path config, List<String> arguments) {
        var command = new ArrayList<>(List.of("/usr/bin/env", "JAVA_HOME=" + javaHome, "REGISTRYCTL_NODE_JARS=" + lib));
        command.addAll(List.of("bash", launcher.toString(), "--config", config.toString()));
        command.addAll(arguments);
        return command;
    }
}
