package io.serviceregistry.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests endpoint parsing with the same table of cases as the client's endpoint parser, which must follow the same rules. */
class EndpointUriTest {

    @ParameterizedTest
    @CsvFileSource(resources = "/endpoints.csv", delimiter = '|', numLinesToSkip = 2)
    void anAddressIsReadAsTheTableSays(String address, String scheme, @Nullable String host, Integer port) {
        if (host == null) {
            assertThat(EndpointUri.read(address)).isEmpty();
            assertThatThrownBy(() -> EndpointUri.check("uri", address)).isInstanceOf(InvalidFieldException.class);
        } else {
            assertThat(EndpointUri.of(address)).isEqualTo(new EndpointUri(scheme, host, port));
            assertThat(EndpointUri.check("uri", address)).isEqualTo(address);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://host:80\n", "http://host:80/a b", "http://host:80/\u00fc"})
    void whatCouldNotBeSentAsItIsIsRefused(String address) {
        assertThat(EndpointUri.isValid(address)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://[::1]:8080", "http://my_service:80"})
    void whereToConnectToIsWrittenAsInTheAddress(String address) {
        assertThat("http://" + EndpointUri.of(address).hostAndPort()).isEqualTo(address);
    }
}
