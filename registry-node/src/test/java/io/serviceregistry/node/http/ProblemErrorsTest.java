package io.serviceregistry.node.http;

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
class ProblemErrorsTest {
    private final ServiceRequestContext ctx = ServiceRequestContext.of(HttpRequest.of(HttpMethod.GET, "/v1/status"));
    private final ProblemErrors errors = new ProblemErrors();

    @Test
    void callersWhoGoOrWaitTooLongAreNoFault() {
        List<Throwable> ofCallers = List.of(
                ClosedStreamException.get(),
                ClosedSessionException.get(),
                CancelledSubscriptionException.get(),
                AbortedStreamException.get(),
                RequestTimeoutException.get(),
                HttpStatusException.of(404),
                new ClosedChannelException());
        assertThat(ofCallers)
                .allSatisfy(cause ->
                        assertThat(errors.onServiceException(ctx, cause)).isNull());
    }

    @Test
    void whatNobodyExpectedIsOneAndIsNotToldInDetail() {
        HttpResponse answer =
                Objects.requireNonNull(errors.onServiceException(ctx, new IllegalStateException("inside")));
        assertThat(answer.aggregate().join().contentUtf8()).contains("INTERNAL").doesNotContain("inside");
    }
}
