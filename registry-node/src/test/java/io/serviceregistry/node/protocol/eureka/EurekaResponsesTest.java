package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.net.limits.RequestMemoryException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class EurekaResponsesTest {
    @Test
    void aPeerIsToldToResendABatchForWhichThereIsNoMemory() {
        Throwable full = new CompletionException(new RequestMemoryException(1));

        assertThat(EurekaResponses.failure(full).status()).isEqualTo(HttpStatus.SERVICE_UNAVAILABLE);
    }
}
