package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.ClosedSessionException;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.stream.AbortedStreamException;
import com.linecorp.armeria.common.stream.CancelledSubscriptionException;
import com.linecorp.armeria.common.stream.ClosedStreamException;
import com.linecorp.armeria.server.HttpStatusException;
import com.linecorp.armeria.server.RequestTimeoutException;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests which exceptions are server errors, logged with a stack trace, and which are normal client behaviour. */
class HttpErrorHandlerTest {
    private final ServiceRequestContext ctx = ServiceRequestContext.of(HttpRequest.of(HttpMethod.GET, "/v1/status"));
    private final HttpErrorHandler errors = new HttpErrorHandler();

    @Test
    void disconnectsAndTimeoutsAreNotServerErrors() {
        List<Throwable> clientCauses = List.of(
                ClosedStreamException.get(),
                ClosedSessionException.get(),
                CancelledSubscriptionException.get(),
                AbortedStreamException.get(),
                RequestTimeoutException.get(),
                HttpStatusException.of(404),
                new ClosedChannelException());
        assertThat(clientCauses)
                .allSatisfy(cause ->
                        assertThat(errors.onServiceException(ctx, cause)).isNull());
    }

    @Test
    void unexpectedExceptionIsInternalErrorWithoutDetails() {
        HttpResponse response =
                Objects.requireNonNull(errors.onServiceException(ctx, new IllegalStateException("inside")));
        assertThat(response.aggregate().join().contentUtf8())
                .contains("INTERNAL")
                .doesNotContain("inside");
    }
}
