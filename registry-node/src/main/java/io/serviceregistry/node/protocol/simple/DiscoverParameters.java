package io.serviceregistry.node.protocol.simple;

import com.linecorp.armeria.common.QueryParams;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.DiscoveryQuery;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PageRequest;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PreferredZone;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The query parameters of a lookup in the simple HTTP API: {@code order}, {@code limit}, {@code tag}, {@code meta.*},
 * {@code selector} and {@code consistency}. Other parameters are ignored.
 *
 * @param limit the maximum number of instances, applied after ordering
 */
record DiscoverParameters(DiscoveryQuery query, InstanceOrder order, int limit) {
    private static final String META = "meta.";
    private static final int MAX_LIMIT = 100_000;
    private static final Map<String, Level> LEVELS = Map.of("linearizable", Level.LINEARIZABLE, "local", Level.LOCAL);

    static DiscoverParameters read(String service, QueryParams parameters) {
        ServiceKey key = new ServiceKey("", service);
        String selector = selector(parameters);
        DiscoveryQuery query = new DiscoveryQuery(
                key, HealthFilter.HEALTHY, selector, PreferredZone.NONE, PageRequest.ALL, consistency(parameters));
        return new DiscoverParameters(
                query, choice("order", parameters, InstanceOrder.BY_ID, InstanceOrder.BY_NAME), limit(parameters));
    }

    /** Returns the error for a generated selector that is invalid, which it can only be by exceeding the limits of a selector. */
    static FieldValidationException tooManyFilters() {
        return FieldValidationException.describing(
                "tag, meta.*", "too many or too long", "at most 32 of these parameters, of about 1024 bytes in all");
    }

    static ReadConsistencyParameters consistency(QueryParams parameters) {
        return new ReadConsistencyParameters(choice("consistency", parameters, Level.LINEARIZABLE, LEVELS), 0, 0);
    }

    private static <T> T choice(String name, QueryParams parameters, T defaultValue, Map<String, T> choices) {
        String given = parameters.get(name);
        if (given == null) {
            return defaultValue;
        }
        T chosen = choices.get(given.toLowerCase(Locale.ROOT));
        if (chosen == null) {
            List<String> names = choices.keySet().stream().sorted().toList();
            throw new FieldValidationException(name, given, "one of " + String.join(", ", names));
        }
        return chosen;
    }

    private static int limit(QueryParams parameters) {
        String given = parameters.get("limit");
        if (given == null) {
            return MAX_LIMIT;
        }
        if (!given.matches("[0-9]{1,6}") || Integer.parseInt(given) < 1 || Integer.parseInt(given) > MAX_LIMIT) {
            throw new FieldValidationException("limit", given, "a whole number of 1.." + MAX_LIMIT);
        }
        return Integer.parseInt(given);
    }

    /** Returns the caller's selector, with one more term for each tag and metadata parameter. An instance must match all terms. */
    private static String selector(QueryParams parameters) {
        List<String> terms = new ArrayList<>();
        parameters.forEach((name, value) -> {
            if (name.equals("tag")) {
                terms.add(requireWord("tag", value));
            } else if (name.startsWith(META)) {
                terms.add("metadata." + requireWord(name, name.substring(META.length())) + '=' + quoted(value));
            } else if (name.equals("selector") && !value.isBlank()) {
                var unused = SelectorParser.parse(name, value); // reports an error in the caller's own text
                terms.add(value);
            }
        });
        return String.join(",", terms);
    }

    /** Rejects text that would be parsed as selector syntax. */
    private static String requireWord(String field, String text) {
        boolean isWord = !text.isEmpty()
                && text.chars()
                        .allMatch(character -> character > ' ' && character < 0x7F && ",()=!\"".indexOf(character) < 0);
        if (!isWord) {
            throw new FieldValidationException(field, text, "visible ASCII without , ( ) = ! \"");
        }
        return text;
    }

    private static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
