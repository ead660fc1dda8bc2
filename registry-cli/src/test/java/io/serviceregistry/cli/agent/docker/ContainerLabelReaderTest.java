package io.serviceregistry.cli.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.cli.definition.CheckDefinition;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.InstanceDefinition;
import io.serviceregistry.cli.definition.InstanceDefinitionSet;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceSpec;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerLabelReaderTest {
    @Test
    void checkTargetsTheContainerRegardlessOfTheEndpointLabel() {
        assertThat(read("registry.endpoint", "http://public.example:8080")
                        .instances()
                        .values())
                .singleElement()
                .satisfies(web -> {
                    assertThat(web.spec())
                            .isEqualTo(InstanceSpec.of("default/web", "0123456789ab", "http://public.example:8080"));
                    assertThat(web.checks())
                            .extracting(CheckDefinition::kind)
                            .containsExactly(new CheckKind.Tcp(new ProbeTarget("127.0.0.1", 80, false, false)));
                });
    }

    @ParameterizedTest
    @CsvSource({
        "check.command, true",
        "check.COMMAND, true",
        "check.http, http://other.example/",
        "check.tcp, other.example:22",
        "check.endpoint, http://other.example",
        "scheme, http://other.example/",
        "port, 80@other.example",
        "port, 8/tcp0",
        "check.port, 80@other.example",
        "network, absent",
        "checks, any"
    })
    void rejectsLabelsThatRunCommandsOrTargetOtherHosts(String label, String value) {
        InstanceDefinitionSet read = read("registry." + label, value);

        assertThat(read.instances()).isEmpty();
        assertThat(read.errors())
                .singleElement()
                .asString()
                .startsWith("container shop-web-1: ")
                .contains(label);
    }

    /** A search for the protocol from every position of this label would take quadratic time. */
    @Test
    void rejectsAVeryLongPortLabel() {
        assertThat(read("registry.port", "5".repeat(1 << 20)).errors())
                .singleElement()
                .asString()
                .contains("registry.port");
    }

    @ParameterizedTest
    @CsvSource({
        "Up 2 minutes (healthy), PASSING",
        "Up 2 minutes (unhealthy), CRITICAL",
        "Up 3 seconds (health: starting), CRITICAL"
    })
    void healthCheckOfTheContainerIsOneMoreCheck(String status, ProbeStatus health) {
        JsonNode list = FakeDockerEngine.listOf(80, Map.of("registry.service", "web"));
        ((ObjectNode) list.get(0)).put("Status", status);

        assertThat(only(list).checks()).extracting(CheckDefinition::name).containsExactly("tcp", "docker");
        assertThat(only(list).checks().get(1).kind())
                .extracting("result.health")
                .isEqualTo(health);
    }

    @ParameterizedTest
    @CsvSource({
        "scheme, udp, udp://127.0.0.1:53",
        "port, 53, udp://127.0.0.1:53",
        "port, 8125/udp, udp://127.0.0.1:8125",
        "endpoint, udp://public.example:5353, udp://public.example:5353"
    })
    void udpServiceHasNoTcpCheck(String label, String value, String uri) {
        InstanceDefinition service =
                only(FakeDockerEngine.listOf(80, Map.of("registry.service", "web", "registry." + label, value)));

        assertThat(service.spec().endpoints()).containsExactly(Endpoint.of(uri));
        assertThat(service.checks()).isEmpty();
    }

    @Test
    void udpServiceCanBeCheckedAtATcpPort() {
        Map<String, String> labels =
                Map.of("registry.service", "web", "registry.scheme", "udp", "registry.check.port", "80");

        assertThat(only(FakeDockerEngine.listOf(80, labels)).checks())
                .extracting(CheckDefinition::kind)
                .containsExactly(new CheckKind.Tcp(new ProbeTarget("127.0.0.1", 80, false, false)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123456789abcdef", "0123", "shop-web-1"})
    void sharedNetworkHasTheAddressAndPortOfItsOwner(String owner) {
        ArrayNode list = (ArrayNode) FakeDockerEngine.listOf(80, Map.of());
        ObjectNode sidecar = list.addObject().put("Id", "f").put("State", "running");
        sidecar.putObject("Labels").put("registry.service", "web");
        sidecar.putObject("HostConfig").put("NetworkMode", "container:" + owner);

        assertThat(only(list).spec()).isEqualTo(InstanceSpec.of("default/web", "f", "http://127.0.0.1:80"));

        list.remove(0);
        assertThat(ContainerLabelReader.read(list, "default", id -> 1).errors())
                .singleElement()
                .asString()
                .contains("shares the network");
    }

    private static InstanceDefinition only(JsonNode list) {
        InstanceDefinitionSet read = ContainerLabelReader.read(list, "default", id -> 1);
        assertThat(read.errors()).isEmpty();
        assertThat(read.instances()).hasSize(1);
        return read.instances().values().iterator().next();
    }

    @Test
    void aLabelTakesPrecedenceOverTheNamespaceOfTheAgent() {
        Map.of("registry.zone", "shop", "registry.namespace", "own").forEach((label, expected) -> {
            var list = FakeDockerEngine.listOf(80, Map.of("registry.service", "web", label, "own"));
            assertThat(ContainerLabelReader.read(list, "shop", id -> 1)
                            .instances()
                            .keySet())
                    .extracting(key -> key.namespace())
                    .containsExactly(expected);
        });
    }

    private static InstanceDefinitionSet read(String label, String value) {
        return ContainerLabelReader.read(
                FakeDockerEngine.listOf(80, Map.of("registry.service", "web", label, value)), "default", id -> 1);
    }
}
