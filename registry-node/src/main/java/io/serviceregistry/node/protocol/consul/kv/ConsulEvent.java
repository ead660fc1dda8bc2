package io.serviceregistry.node.protocol.consul.kv;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.internal.consul.ConsulFilterRegexes;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.FilterBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A Consul user event. It is stored as JSON, so the component names are a storage format. Immutable.
 *
 * @param payload the payload in Base64, or empty
 * @param lamportTime one more than that of the newest event that the firing node knew
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record ConsulEvent(
        String id,
        String name,
        String payload,
        String nodeFilter,
        String serviceFilter,
        String tagFilter,
        int lamportTime) {
    /** Consul's limit for an event, which must fit into a gossip message. */
    private static final int MAX_BYTES = 512;

    /** The steps of a {@link FilterBudget} that it may take to find out that a filter is too large. */
    private static final int INVALID_FILTER_STEPS = 100_000;

    private static final ObjectReader READER = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build()
            .readerFor(ConsulEvent.class);

    /** Returns the event that a request fires, with a new id and without a Lamport time. */
    static ConsulEvent of(ConsulRequest call, RandomGenerator random) {
        byte[] payload = call.request().content().array();
        // The two halves of the id determine the index. An empty list has the index 1.
        long high = random.nextLong();
        String id = new UUID(high, high ^ random.nextLong(2, ConsulIndexes.LIMIT)).toString();
        ConsulEvent event = new ConsulEvent(
                id,
                call.name(),
                Base64.getEncoder().encodeToString(payload),
                call.parameter("node"),
                call.parameter("service"),
                call.parameter("tag"),
                0);
        if (payload.length
                        + (event.name + event.nodeFilter + event.serviceFilter + event.tagFilter)
                                .getBytes(StandardCharsets.UTF_8)
                                .length
                > MAX_BYTES) {
            throw new ConsulApiException(
                    500, "user event exceeds the limit of " + MAX_BYTES + " bytes for its name, payload and filters");
        }
        if (!event.tagFilter.isEmpty() && event.serviceFilter.isEmpty()) {
            throw new ConsulApiException(500, "Cannot provide tag filter without service filter");
        }
        event.compileFilters(call.budget(), steps -> {});
        return event;
    }

    /** Returns a stored event, or empty if the value is not one. Any caller with the permission can write the key through the native API. */
    static Optional<ConsulEvent> find(KeyValue entry) {
        try {
            ConsulEvent event = entry.value().size() > 8 * MAX_BYTES
                    ? null
                    : READER.readValue(entry.value().array());
            return Optional.ofNullable(event).filter(found -> ConsulSession.isUuid(found.id));
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    /** Returns this event with a Lamport time that follows the given one. It wraps around, because Java clients read it as an int. */
    ConsulEvent after(int previousTime) {
        return new ConsulEvent(
                id, name, payload, nodeFilter, serviceFilter, tagFilter, (previousTime + 1) & Integer.MAX_VALUE);
    }

    /** Returns the {@code X-Consul-Index} of a list that ends with this event. Clients compute it from the id to skip the events they have seen. */
    long index() {
        UUID uuid = UUID.fromString(id);
        return uuid.getMostSignificantBits() ^ uuid.getLeastSignificantBits();
    }

    /** Returns true if a Consul node with the given services receives this event. */
    boolean reaches(String node, Supplier<Stream<ConsulInstance>> services, FilterBudget budget) {
        budget.addRow();
        LongAdder compileSteps = new LongAdder();
        List<Predicate<String>> filters;
        try {
            filters = compileFilters(budget, compileSteps::add);
        } catch (ConsulApiException invalidFilter) {
            budget.spend(INVALID_FILTER_STEPS);
            return false;
        }
        budget.spend(compileSteps.sum());
        return filters.get(0).test(node)
                && (serviceFilter.isEmpty()
                        || services.get()
                                .anyMatch(service -> filters.get(1).test(service.name())
                                        && (tagFilter.isEmpty()
                                                || service.tags().stream().anyMatch(filters.get(2)))));
    }

    ObjectNode toJson() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("ID", id)
                .put("Name", name)
                .put("Payload", payload.isEmpty() ? null : payload)
                .put("NodeFilter", nodeFilter)
                .put("ServiceFilter", serviceFilter)
                .put("TagFilter", tagFilter)
                .put("Version", 1)
                .put("LTime", lamportTime);
    }

    private List<Predicate<String>> compileFilters(FilterBudget budget, LongConsumer steps) {
        return List.of(
                compile("node filter", nodeFilter, budget, steps),
                compile("service filter", serviceFilter, budget, steps),
                compile("tag filter", tagFilter, budget, steps));
    }

    private static Predicate<String> compile(String field, String regex, FilterBudget budget, LongConsumer steps) {
        if (regex.isEmpty()) {
            return text -> true;
        }
        ConsulFilterRegexes compiler = new ConsulFilterRegexes(field, budget);
        Predicate<String> filter = compiler.compile(regex);
        steps.accept(compiler.compileSteps());
        return filter;
    }
}
