package io.serviceregistry.cli.agent.consul.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.cli.agent.consul.ConsulAgentQuery;
import io.serviceregistry.cli.agent.consul.ConsulRequestException;
import io.serviceregistry.internal.consul.ConsulFilterContext;
import io.serviceregistry.internal.consul.ConsulFilterParser;
import java.util.List;
import java.util.function.Predicate;

/**
 * Applies the filters of one request to the agent's list of services or checks. The registry cannot do that, because it knows neither the
 * type of a check nor its latest output.
 */
final class AgentListFilter implements ConsulFilterContext {
    /** Filters run on the event loop, which this many steps occupy for at most about 0.2 s. */
    private static final long MAX_STEPS = 20_000_000;

    private long steps;

    private AgentListFilter() {}

    /** Returns a successful response with only the matching entries of its body {@code list}, or the error of an invalid or costly filter. */
    static BufferedResponse apply(
            RequestTarget target, ConsulAgentQuery.Kind kind, BufferedResponse response, JsonNode list) {
        List<String> filters =
                target.parameters("filter").filter(text -> !text.isEmpty()).toList();
        String selectors = kind == ConsulAgentQuery.Kind.CHECKS
                ? ConsulFilterParser.CHECK_SELECTORS
                : ConsulFilterParser.SERVICE_SELECTORS;
        try {
            Predicate<JsonNode> filter =
                    ConsulFilterParser.parse(filters, selectors, new AgentListFilter(), bytes -> {});
            ObjectNode matching = JsonNodeFactory.instance.objectNode();
            list.forEachEntry((id, entry) -> {
                if (filter.test(entry)) {
                    matching.set(id, entry);
                }
            });
            return response.withBody(matching.toString());
        } catch (ConsulRequestException e) {
            return BufferedResponse.of(e.toReply());
        }
    }

    @Override
    public void addRow() {}

    @Override
    public void spend(long more) {
        steps += more;
        if (steps > MAX_STEPS) {
            throw new ConsulRequestException(429, "The filter is too costly for the agent: simplify it");
        }
    }

    @Override
    public ConsulRequestException invalid(String field, String found, String expected) {
        return new ConsulRequestException(
                400, "Invalid " + field + " at " + TextNode.valueOf(found) + " (expected: " + expected + ')');
    }
}
