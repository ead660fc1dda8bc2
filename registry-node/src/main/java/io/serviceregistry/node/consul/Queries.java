package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.node.NullNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.SharedResponses;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.DeniedException;
import io.serviceregistry.node.service.ReadOptions;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.StreamSupport;

/**
 * Implements the consistency modes, blocking and response headers of all Consul reads that return an index. Thread-safe and non-blocking.
 */
final class Queries {
    private static final long DEFAULT_WAIT_MILLIS = 300_000;
    private static final long MAX_WAIT_MILLIS = 600_000;

    /** Up to 1/16 of the wait time is added as jitter, which clients allow for. It spreads out queries that started together. */
    private static final int JITTER = 16;

    private static final Duration TO_CONFIRM_NAMES = Duration.ofSeconds(1);
    private static final List<String> CHOOSING = List.of("tag", "passing", "node-meta", "filter");

    private final Catalogs catalogs;
    private final Waits waits;
    private final Function<Topic, Answers> answers;
    private final BooleanSupplier knowsLeader;
    private final RandomGenerator random;

    Queries(
            Catalogs catalogs,
            Waits waits,
            Function<Topic, Answers> answers,
            BooleanSupplier knowsLeader,
            RandomGenerator random) {
        this.catalogs = catalogs;
        this.waits = waits;
        this.answers = answers;
        this.knowsLeader = knowsLeader;
        this.random = random;
    }

    /**
     * Runs a read whose response is shared between callers. The result may depend only on the path, the filter parameters and the caller's
     * discover permissions.
     */
    CompletableFuture<HttpResponse> answer(Call call, Topic topic, Function<Seen, Object> answer, Need... needs) {
        return await(call, topic, needs)
                .thenCompose(seen -> answers.apply(topic)
                        .shared(
                                call,
                                key(call, seen),
                                topic.unchangedSince(seen.catalog()),
                                topic.instances(seen.catalog()),
                                () -> {
                                    Seen newest = catalogs.newest(seen);
                                    return new SharedResponses.Content(
                                            topic.index(newest.catalog()),
                                            ResponseHeaders.of(HttpStatus.OK),
                                            Answers.body(known(newest, answer.apply(newest))));
                                })
                        .thenCompose(shared -> BudgetedResponses.sendShared(
                                call.context(), jsonHeaders(call, topic, seen, shared.version()), shared.body())));
    }

    /** Runs a read like {@link #answer}, but does not share the response with other callers. */
    CompletableFuture<HttpResponse> answerAlone(Call call, Topic topic, Function<Seen, Object> answer, Need need) {
        return await(call, topic, need)
                .thenCompose(seen -> answers.apply(topic)
                        .single(
                                call,
                                topic.instances(seen.catalog()),
                                () -> BudgetedResponses.send(
                                        call.context(),
                                        jsonHeaders(call, topic, seen, 0),
                                        Answers.body(known(seen, answer.apply(seen))))));
    }

    /** Returns the result, or throws if it is empty and comes from a view of unknown staleness. */
    private static Object known(Seen seen, Object result) {
        if (!seen.from().isAgeUnknown()) {
            return result;
        }
        if (result instanceof Answers.Rows rows) {
            Iterator<byte[]> all = rows.stream().iterator();
            seen.from().requireKnown(all::hasNext);
            return new Answers.Rows(
                    StreamSupport.stream(Spliterators.spliteratorUnknownSize(all, Spliterator.ORDERED), false));
        }
        seen.from()
                .requireKnown(() -> result instanceof Map<?, ?> names
                        ? !Set.of(CatalogQueries.CONSUL).containsAll(names.keySet())
                        : !(result instanceof NullNode) && !List.of().equals(result));
        return result;
    }

    /** Returns the catalog from which to respond. If the request has an {@code index}, first waits for a change or the timeout. */
    CompletableFuture<Seen> await(Call call, Topic topic, Need... needs) {
        if (call.has("stale") && call.has("consistent")) {
            throw Refusal.invalid("Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
        long given = index(call.parameter("index"));
        long waitMillis = waitMillis(call.parameter("wait"));
        return read(call, topic, needs)
                .thenCompose(seen -> Topic.fromHeader(given, seen) > topic.index(seen.catalog())
                        ? catalogs.read(call.caller(), ReadOptions.LINEARIZABLE, needs)
                        : completedFuture(seen))
                .thenCompose(seen -> {
                    long index = Topic.fromHeader(given, seen);
                    // An index that is still ahead of the state comes from another cluster. Respond at once: clients
                    // reset when they receive a lower index.
                    if (index > topic.index(seen.catalog()) || topic.unchangedSince(seen.catalog()) > index) {
                        return completedFuture(seen);
                    }
                    return call.endAfter(
                                    waitMillis + random.nextLong(waitMillis / JITTER + 1),
                                    waits.add(call.caller().address(), topic, index, catalogs::findCurrent))
                            .thenCompose(woken -> read(call, topic, needs));
                });
    }

    ResponseHeadersBuilder headers(HttpStatus status, Call call, Topic topic, Seen seen, long index) {
        String confirmed = call.has("consistent") ? "consistent" : "leader";
        ResponseHeadersBuilder headers = ResponseHeaders.builder(status)
                .addLong("X-Consul-Index", seen.from().rights().allow(Need.ANY_GRANT) ? Topic.toHeader(index, seen) : 1)
                .add("X-Consul-KnownLeader", Boolean.toString(knowsLeader.getAsBoolean()))
                .addLong("X-Consul-LastContact", seen.from().ageMillis().orElse(0))
                .add("X-Consul-Effective-Consistency", seen.from().ageMillis().isPresent() ? "stale" : confirmed);
        if (topic.kind() != Topic.Kind.SERVICE && !seen.mayDiscoverAll()) {
            headers.add("X-Consul-Results-Filtered-By-ACLs", "true");
        }
        return call.has("cached") ? headers.add("X-Cache", "MISS") : headers;
    }

    static long waitMillis(String text) {
        long millis = text.isEmpty() ? 0 : GoDuration.millis("wait time", text);
        return millis == 0 ? DEFAULT_WAIT_MILLIS : Math.min(MAX_WAIT_MILLIS, millis);
    }

    private ResponseHeaders jsonHeaders(Call call, Topic topic, Seen seen, long builtAtIndex) {
        long index = Math.max(builtAtIndex, topic.index(seen.catalog()));
        return headers(HttpStatus.OK, call, topic, seen, index)
                .contentType(MediaType.JSON)
                .build();
    }

    private CompletableFuture<Seen> read(Call call, Topic topic, Need... needs) {
        Caller caller = call.caller();
        // Spring's health indicator lists the service names, and reports a healthy application as unhealthy on an
        // error, so this read falls back to the local state.
        boolean mustAnswer = topic.equals(Topic.NAMES) && !call.has("consistent");
        if (call.has("stale") || topic.equals(Topic.NOTHING) || (mustAnswer && !knowsLeader.getAsBoolean())) {
            return catalogs.read(caller, Catalogs.LOCAL, needs);
        }
        if (!mustAnswer) {
            return catalogs.read(caller, ReadOptions.LINEARIZABLE, needs);
        }
        return catalogs.read(
                        new Caller(caller.address(), TO_CONFIRM_NAMES, caller.credentials()),
                        ReadOptions.LINEARIZABLE,
                        needs)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DeniedException
                        ? failedFuture(failure)
                        : catalogs.read(caller, Catalogs.LOCAL, needs));
    }

    private static long index(String text) {
        if (!text.matches("[0-9]{0,20}")) {
            throw Refusal.invalid("Invalid index");
        }
        return new BigInteger('0' + text)
                .min(BigInteger.valueOf(Long.MAX_VALUE))
                .longValue();
    }

    /** Returns the key under which a response is shared. It is encoded as JSON, so that its parts cannot be confused. */
    private String key(Call call, Seen seen) {
        return new String(
                Answers.bytes(List.of(
                        catalogs.generation(),
                        call.route(),
                        call.name(),
                        CHOOSING.stream().map(call.query()::getAll).toList(),
                        seen.from().rights().shownIn(seen.catalog().namespace()))),
                UTF_8);
    }
}
