package io.serviceregistry.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;

class RepeatableRequestFactoryTest {
    private static final ServiceInstance INSTANCE =
            new DefaultServiceInstance("i-1", "payments", "127.0.0.1", 1, false);

    private final RepeatableRequestFactory factory = new RepeatableRequestFactory(null, List.of());
    private final List<Throwable> failures = new ArrayList<>();
    private int signatures;

    @Test
    void everyAttemptPassesTheLaterInterceptors() {
        attemptTwice(execution -> execution);

        assertThat(signatures).isEqualTo(2);
        assertThat(failures).hasSize(2).allMatch(RepeatableRequestFactory::isRepeatableAfter);
    }

    /** The wrapper hides the iterator of Spring 6, as a renamed field would. Spring 7 has none. */
    @Test
    void aRequestIsRepeatableOnlyIfASecondAttemptPassesTheLaterInterceptors() {
        attemptTwice(execution -> execution::execute);

        assertThat(RepeatableRequestFactory.isRepeatableAfter(failures.get(0))).isEqualTo(signatures == 2);
    }

    private void attemptTwice(UnaryOperator<ClientHttpRequestExecution> wrapper) {
        ClientHttpRequestInterceptor balancer = (request, body, execution) -> {
            var attempt = factory.createRequest(request, body, wrapper.apply(execution));
            failures.add(catchThrowable(() -> attempt.apply(INSTANCE)));
            failures.add(catchThrowable(() -> attempt.apply(INSTANCE)));
            throw new IOException("no further instance");
        };
        ClientHttpRequestInterceptor signer = (request, body, execution) -> {
            signatures++;
            throw new ConnectException("refused");
        };
        ClientHttpRequestFactory transport = (uri, method) -> {
            throw new ConnectException("refused");
        };
        var client = new InterceptingClientHttpRequestFactory(transport, List.of(balancer, signer));

        assertThatThrownBy(() -> client.createRequest(URI.create("http://payments/"), HttpMethod.GET)
                        .execute())
                .hasMessage("no further instance");
    }
}
