package io.serviceregistry.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Verifies that the client parses endpoint URIs like the server, using the same table of cases as the server's test. */
class EndpointUriTest {

    @ParameterizedTest
    @CsvFileSource(resources = "/endpoints.csv", delimiter = '|', numLinesToSkip = 2)
    void parsesEachCaseOfTheSharedTable(String address, String scheme, @Nullable String host, Integer port) {
        assertThat(EndpointUri.read(address))
                .isEqualTo(host == null ? Optional.empty() : Optional.of(new EndpointUri(scheme, host, port)));
    }
}
