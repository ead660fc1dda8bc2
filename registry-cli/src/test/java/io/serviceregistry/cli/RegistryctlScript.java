package io.serviceregistry.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.testkit.PortOffsets;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/**
 * Runs {@code bin/registryctl} without a UTF-8 locale, as cron and containers do. The checkout path contains an umlaut, so the nodes' data
 * directories do too. The test JVM may lack a UTF-8 locale as well, so the umlauts appear only in shell scripts, and Java code reaches the
 * directory through an ASCII symlink.
 */
final class RegistryctlScript implements AutoCloseable {
    static final int PORT_OFFSET = PortOffsets.reserve();

    private static final String PRELUDE = "ue=$'\\xc3\\xbc'\n";

    private final Path folder;

    /** Creates a checkout in the given directory that links to the build output of the real checkout. */
    RegistryctlScript(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        Run setup = bash("""
            office=$PWD/B${ue}ro
            mkdir -p "$office/registry-cli"
            cp -r "$CHECKOUT/registry-cli/bin" "$office/registry-cli/bin"
            ln -s "$CHECKOUT/registry-cli/target" "$office/registry-cli/target"
            ln -s "$CHECKOUT/registry-node" "$office/registry-node"
            ln -s "$office" office
            """);
        if (setup.exitCode() != 0) {
            throw new IllegalStateException(setup.toString());
        }
    }

    /** Runs registryctl with the given arguments. */
    Run run(String... args) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(folder.resolve("office/registry-cli/bin/registryctl").toString()));
        command.addAll(List.of(args));
        return start(command);
    }

    /** Runs a bash script in which {@code $ctl} is the path of registryctl and {@code $ue} is a lowercase u with an umlaut. */
    Run bash(String script) throws IOException, InterruptedException {
        return start(List.of("bash", "-euc", PRELUDE + "ctl=office/registry-cli/bin/registryctl\n" + script));
    }

    /** Returns the process of a node of the local cluster. */
    ProcessHandle process(String node) throws IOException {
        Properties file = new Properties();
        file.load(new StringReader(Files.readString(
                folder.resolve("office/.local-cluster").resolve(node).resolve("node.pid"))));
        return ProcessHandle.of(Long.parseLong(file.getProperty("pid"))).orElseThrow();
    }

    /** Stops the local cluster and deletes the checkout. */
    @Override
    public void close() throws IOException, InterruptedException {
        Run cleanup = bash("\"$ctl\" cluster down --delete-data; rm -r \"B${ue}ro\" office");
        if (cleanup.exitCode() != 0) {
            throw new IllegalStateException(cleanup.toString());
        }
    }

    private Run start(List<String> command) throws IOException, InterruptedException {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
        builder.environment().put("LC_ALL", "C");
        builder.environment().put("REGISTRYCTL_NO_BUILD", "1");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("CHECKOUT", Path.of("..").toRealPath().toString());
        builder.environment().remove("REGISTRY_ADDRESSES");
        builder.environment().remove("REGISTRY_CA");
        Process process = builder.start();
        if (!process.waitFor(3, TimeUnit.MINUTES)) {
            process.destroyForcibly();
        }
        return new Run(
                String.join(" ", command),
                process.waitFor(),
                Files.readString(out).strip(),
                Files.readString(err).strip());
    }

    /** The exit code and output of a finished command. */
    record Run(String command, int exitCode, String out, String err) {
        /** Returns the entry of a member in the JSON output of {@code cluster status}. */
        JsonNode member(String id) {
            for (JsonNode member : json().get("members")) {
                if (member.get("id").asText().equals(id)) {
                    return member;
                }
            }
            throw new AssertionError("no member " + id + " in " + this);
        }

        JsonNode json() {
            try {
                return new ObjectMapper().readTree(out);
            } catch (IOException e) {
                throw new AssertionError("no JSON: " + this, e);
            }
        }
    }
}
