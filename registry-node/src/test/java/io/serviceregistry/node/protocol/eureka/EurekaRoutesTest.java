package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EurekaRoutesTest {

    @Test
    void aRequestThatCannotBeParsedGetsAEurekaError() throws Exception {
        HttpRequest tooShort = HttpRequest.of(HttpMethod.GET, "/eureka/apps");

        AggregatedHttpResponse response = EurekaRoutes.service(
                        "/eureka/apps/:app", (ctx, call) -> new CompletableFuture<>())
                .serve(ServiceRequestContext.of(tooShort), tooShort)
                .aggregate()
                .join();

        assertThat(response.contentType()).isEqualTo(MediaType.JSON);
        assertThat(response.contentUtf8()).startsWith("{\"error\":");
    }
}
