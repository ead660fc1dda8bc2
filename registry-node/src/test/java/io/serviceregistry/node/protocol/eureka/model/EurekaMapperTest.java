package io.serviceregistry.node.protocol.eureka.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.testkit.Fixtures;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EurekaMapperTest {
    @ParameterizedTest
    @ValueSource(strings = {"http://10.0.0.7:8080", "https://pay.example:8443", "grpcs://[2001:db8::1]:9090"})
    void anInstanceOfAnotherProtocolHasTheCanonicalForm(String endpoint) {
        InstanceSpec spec = Fixtures.inZone("a", Fixtures.atEndpoint(endpoint, Fixtures.spec("pay/i-1")));
        Instance instance = new Instance(spec, 1, 2, 3, 0, 0, ChangeReason.REGISTERED, 0, Instance.NOT_EXPIRED);

        ObjectNode json = EurekaMapper.instance(instance).json();

        assertThat(json.toString())
                .isEqualTo(EurekaInstanceParser.parse(json).json().toString());
        assertThat(json.has("secureHealthCheckUrl")).isEqualTo(!endpoint.startsWith("http:"));
        assertThat(json.properties())
                .as("placeholders of the template")
                .noneMatch(field -> field.getValue().asText().equalsIgnoreCase(field.getKey()));
    }
}
