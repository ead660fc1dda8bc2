package io.serviceregistry.spring.internal;

import io.serviceregistry.client.balance.ConnectFailures;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Repeats a reactive call that could not connect. Shared by {@code WebClient} and the reactive Gateway. */
final class ReactiveFailover {
    private ReactiveFailover() {}

    /**
     * Binds the call to the thread while it subscribes, which is when Spring looks up the instances. Reactor's context would not reach the
     * discovery client, because Spring's composite client drops it.
     */
    static <T> Mono<T> deferBound(CallAttempts call, Supplier<Mono<T>> source) {
        return Mono.fromDirect(subscriber -> {
            try (var scope = call.bindToThread()) {
                Mono.defer(source).subscribe(subscriber);
            }
        });
    }

    /**
     * Runs the attempts of one call. A cancellation before the response counts as a failure of the instance, because that is how Reactor's
     * {@code timeout} and circuit breakers end a call to a hung instance, and Spring does not report it.
     */
    static <T> Mono<T> call(BalancedServices services, String method, Function<CallAttempts, Mono<T>> attempt) {
        return Mono.defer(() -> {
            CallAttempts call = new CallAttempts();
            return repeat(
                            deferBound(call, () -> attempt.apply(call)),
                            failure -> call.failOver(services, method, failure))
                    .doOnTerminate(() -> call.setChosen(null))
                    .doOnCancel(() -> Optional.ofNullable(call.chosen()).ifPresent(services::reportCancelled));
        });
    }

    private static <T> Mono<T> repeat(Mono<T> attempt, Predicate<Throwable> failOver) {
        return attempt.onErrorResume(
                ConnectFailures::isConnectFailure,
                failure -> Mono.fromCallable(() -> failOver.test(failure))
                        .subscribeOn(Schedulers.boundedElastic())
                        .flatMap(again -> again ? repeat(attempt, failOver) : Mono.error(failure)));
    }
}
