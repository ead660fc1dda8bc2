package io.serviceregistry.node.protocol.simple;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import io.serviceregistry.node.testkit.ParserFuzzer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes registration bodies of all three formats, which must be parsed or rejected with an error that names the field. */
class RegistrationBodyFuzzTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'service': 'orders', 'address': 'http://10.0.0.7:8080'}",
                "{'serviceName': 'orders', 'serviceAddress': '[::1]:3000', 'authorizedRoles': []}",
                "{'serviceName': 'orders', 'host': 'a_1', 'port': 9000, 'tags': ['blue', 2], 'metadata': {'v': 1.5e9, 'ü': true}}"
            })
    void registrations(String good) {
        ParserFuzzer.bytes(
                getClass(),
                good.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                FieldValidationException.class,
                bytes -> {
                    LenientJsonObject body = LenientJsonObject.of(JsonRequestParser.read(
                            AggregatedHttpRequest.of(HttpMethod.POST, "/register", MediaType.JSON, bytes),
                            reserved -> {}));
                    RegistrationBodyMapper.draft(
                            SimpleApiInstanceRef.read(SimpleApiBodyFormat.detect(body), body), body);
                });
    }
}
