package io.serviceregistry.node.protocol.grpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.consumer.ConsumerUsage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the format of consumers' addresses. */
class DiagnosticsGrpcServiceTest {
    @ParameterizedTest
    @CsvSource({"fd00:0:0:0:0:0:0:7, fd00::7", "fe80:0:0:0:0:0:0:1%2, fe80::1", "10.0.0.1, 10.0.0.1", "'', ''"})
    void anAddressHasItsShortForm(String recorded, String shown) {
        var row = new ConsumerUsage("anonymous", recorded, "grpc", "", "", false, 0, 0, List.of("n1"));

        assertThat(DiagnosticsGrpcService.consumer(row).getAddress()).isEqualTo(shown);
    }
}
