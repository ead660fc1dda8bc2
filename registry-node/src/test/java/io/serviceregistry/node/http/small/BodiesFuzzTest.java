package io.serviceregistry.node.http.small;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.http.RequestJson;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.testkit.Fuzz;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes registration bodies of all three formats, which must be parsed or rejected with an error that names the field. */
class BodiesFuzzTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'service': 'orders', 'address': 'http://10.0.0.7:8080'}",
                "{'serviceName': 'orders', 'serviceAddress': '[::1]:3000', 'authorizedRoles': ['a', null]}",
                "{'serviceName': 'orders', 'host': 'a_1', 'port': 9000, 'tags': ['blue', 2], 'metadata': {'v': 1.5e9, 'ü': true}}"
            })
    void registrations(String good) {
        Fuzz.bytes(
                getClass(),
                good.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                InvalidFieldException.class,
                bytes -> {
                    JsonBody body = JsonBody.of(RequestJson.read(
                            AggregatedHttpRequest.of(HttpMethod.POST, "/register", MediaType.JSON, bytes)));
                    RegistrationBody.draft(Target.read(Shape.of(body), body), body);
                });
    }
}
