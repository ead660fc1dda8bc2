package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.protocol.http.HttpServer;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@LongForm
class DisabledProtocolsClusterTest {
    @Test
    void aNodeLoadsNoClassOfADisabledProtocol(@TempDir Path directory) throws Exception {
        NodeProcessRunner nodes = new NodeProcessRunner(directory);
        Path loaded = directory.resolve("loaded");
        Path config = Files.writeString(
                directory.resolve("node.yaml"), new InProcessCluster(directory.resolve("data"), "test").yaml("n1"));
        ProcessBuilder command = nodes.command(Main.class, "--config", config.toString());
        command.command().add(1, "-Xlog:class+load:file=" + loaded + ":none");

        Process node = command.redirectOutput(nodes.output().toFile()).start();
        try {
            nodes.awaitListening(node);
        } finally {
            node.destroyForcibly().waitFor();
        }

        assertThat(Files.readAllLines(loaded))
                .anyMatch(line -> line.startsWith(HttpServer.class.getName()))
                .filteredOn(line -> line.matches("(io.serviceregistry.node.(protocol|migration)|com.nimbusds)\\..*"))
                .filteredOn(line -> !line.matches("\\S*protocol.(common|grpc|http|prometheus|rest|simple|ui)\\..*"))
                .as("the optional protocols and JWT are off")
                .isEmpty();
    }
}
