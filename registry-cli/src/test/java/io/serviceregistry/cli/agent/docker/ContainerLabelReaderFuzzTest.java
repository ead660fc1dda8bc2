package io.serviceregistry.cli.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.definition.CheckDefinition;
import io.serviceregistry.cli.definition.InstanceDefinitionSet;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that any labels of an untrusted image yield either an error or an instance whose check targets only the container. */
class ContainerLabelReaderFuzzTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "scheme=https\nport=8443\ncheck.http=/health?a=b\ncheck.statuses=200,401\ncheck.interval=5s\ncheck.method=GET",
                "endpoint=grpc://public.example:1\ncheck.grpc=shop.Cart\ntags=a,b\nmetadata.v=1\nttl=15s\nnetwork=bridge",
                "check.tcp=\nid=a\nweight=7",
                "port=53/udp\ncheck.port=8080"
            })
    void labels(String good) {
        assertThat(read(good).instances()).hasSize(1);
        ParserFuzzer.text(getClass(), good, NeverThrown.class, text -> {
            InstanceDefinitionSet read = read(text);

            assertThat(read.instances().size() + read.errors().size()).isOne();
            read.instances()
                    .values()
                    .forEach(instance -> assertThat(instance.checks())
                            .hasSizeLessThan(2)
                            .extracting(CheckDefinition::kind)
                            .extracting("target.host")
                            .isSubsetOf("127.0.0.1"));
        });
    }

    @Test
    void containerLists() {
        ObjectMapper json = new ObjectMapper();
        String good = """
                [{"Id": "0123456789abcdef", "Names": ["/web"], "State": "running", "Labels": {"registry.service": "web"},
                "Ports": [{"PrivatePort": 80, "Type": "tcp"}], "HostConfig": {"NetworkMode": "bridge"},
                "NetworkSettings": {"Networks": {"bridge": {"IPAddress": "", "GlobalIPv6Address": "::1"}}}}]""";

        ParserFuzzer.text(
                getClass(),
                good,
                JsonProcessingException.class,
                text -> ContainerLabelReader.read(json.readTree(text), "default", id -> 1));
    }

    private static InstanceDefinitionSet read(String lines) {
        Map<String, String> labels = new HashMap<>(Map.of(ContainerLabelReader.SERVICE, "web"));
        lines.lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> labels.put("registry." + pair[0], pair[pair.length - 1]));
        return ContainerLabelReader.read(FakeDockerEngine.listOf(80, labels), "default", id -> 1);
    }
}
