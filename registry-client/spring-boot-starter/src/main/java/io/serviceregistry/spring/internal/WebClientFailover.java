package io.serviceregistry.spring.internal;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/** Adds failover to a load-balanced {@code WebClient}. */
class WebClientFailover extends ReactorLoadBalancerExchangeFilterFunction {
    /** A body that is cancelled sooner after its last progress was left by its reader, and has not timed out. */
    private static final long MIN_STALL_NANOS = 100_000_000;

    private final BalancedServices services;

    WebClientFailover(
            LoadBalancerClientFactory factory,
            List<LoadBalancerClientRequestTransformer> transformers,
            BalancedServices services) {
        super(factory, transformers);
        this.services = services;
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        BodyInserter<?, ClientHttpRequest> body = failIfConsumed(request.body());
        return ReactiveFailover.call(services, request.method().name(), call -> {
            BodyOutcome outcome = new BodyOutcome(services);
            ClientRequest attempt = ClientRequest.from(request)
                    .attribute(CallAttempts.ATTRIBUTE, call)
                    .attribute(BodyOutcome.ATTRIBUTE, outcome)
                    .body(body)
                    .build();
            return super.filter(attempt, next)
                    .map(response -> outcome.isPending()
                            ? response.mutate()
                                    .body(parts -> observe(parts, outcome))
                                    .build()
                            : response);
        });
    }

    private static <T> Flux<T> observe(Flux<T> body, BodyOutcome outcome) {
        AtomicLong progressNanos = new AtomicLong(System.nanoTime());
        AtomicLong demand = new AtomicLong(); // without demand, the reader is slow, and not the instance
        return body.doOnRequest(count -> {
                    demand.accumulateAndGet(count, Operators::addCap);
                    progressNanos.set(System.nanoTime());
                })
                .doOnNext(part -> {
                    demand.decrementAndGet();
                    progressNanos.set(System.nanoTime());
                    outcome.received();
                })
                .doOnComplete(outcome::succeeded)
                .doOnError(outcome::failed)
                .doOnCancel(() -> {
                    if (demand.get() == 0 || System.nanoTime() - progressNanos.get() < MIN_STALL_NANOS) {
                        outcome.succeeded();
                    } else {
                        outcome.cancelled();
                    }
                });
    }

    /**
     * Fails an attempt whose body has become empty. The JDK's connector resolves a {@code Mono} before it connects, and one that reads from a
     * stream has no value for a second attempt. A {@code Flux} is read only once there is a connection.
     */
    private static BodyInserter<?, ClientHttpRequest> failIfConsumed(BodyInserter<?, ? super ClientHttpRequest> body) {
        AtomicBoolean hadContent = new AtomicBoolean();
        return (message, context) -> {
            message.beforeCommit(() -> {
                long length = message.getHeaders().getContentLength();
                hadContent.compareAndSet(false, length > 0);
                return hadContent.get() && length == 0
                        ? Mono.error(new IllegalStateException(
                                "the request body was consumed by an attempt that could not connect"))
                        : Mono.empty();
            });
            return body.insert(message, context);
        };
    }
}
