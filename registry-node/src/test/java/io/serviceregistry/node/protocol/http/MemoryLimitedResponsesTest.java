package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import org.junit.jupiter.api.Test;

class MemoryLimitedResponsesTest {
    @Test
    void anOpenRequestCountsWithWhatItRetainsBeyondTheOrdinary() {
        assertThat(bytes("?index=7&wait=5m", "authorization", "j".repeat(2_000)))
                .isEqualTo(12 << 10);
        assertThat(bytes("?tag=" + "a".repeat(30_000), "accept", "*/*")).isGreaterThan(90_000);
        assertThat(bytes("", "cookie", "a".repeat(30_000))).isGreaterThan(30_000);
        assertThat(bytes("", "content-length", "60000")).isGreaterThan(60_000);
    }

    private static int bytes(String query, String header, String value) {
        return MemoryLimitedResponses.openRequestBytes(
                RequestHeaders.of(HttpMethod.GET, "/v1/health/service/web" + query, header, value));
    }
}
