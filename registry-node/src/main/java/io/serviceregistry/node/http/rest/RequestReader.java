package io.serviceregistry.node.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.QueryParamsBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.http.Problem;
import io.serviceregistry.node.http.RequestJson;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Converts the HTTP requests of one REST binding to protobuf requests. Unknown parameters and fields are rejected, because ignoring them
 * would mislead the caller.
 */
final class RequestReader {
    private static final Pattern AFTER_UNDERSCORE = Pattern.compile("_([a-z0-9])");

    private final Binding binding;
    private final Parameters parameters;
    private final Set<String> inQuery;
    private final Map<String, String> byOtherName = new HashMap<>();

    RequestReader(Binding binding) {
        this.binding = binding;
        this.parameters = new Parameters(binding.method().getInputType());
        this.inQuery = new LinkedHashSet<>();
        if (!binding.body()) {
            inQuery.addAll(parameters.names());
            inQuery.removeAll(binding.path().fields());
            binding.path().fields().forEach(taken -> inQuery.removeIf(name -> !parameters.goTogether(taken, name)));
            inQuery.remove(LeaseState.OPPOSITE); // REST has only with_lease_state
            if (binding.polls()) {
                inQuery.removeIf(name -> name.startsWith("resume."));
            }
        }
        Extra.of(binding).stream().filter(Extra::inQuery).forEach(extra -> inQuery.add(extra.name()));
        inQuery.forEach(name -> byOtherName.put(camelCase(name), name));
    }

    private static String camelCase(String name) {
        return AFTER_UNDERSCORE.matcher(name).replaceAll(found -> found.group(1).toUpperCase(Locale.ROOT));
    }

    /** Returns the query parameters with camel-case names such as {@code leaseId} converted to the schema's field names. */
    QueryParams query(ServiceRequestContext ctx) {
        QueryParamsBuilder query = QueryParams.builder();
        ctx.queryParams().forEach((name, value) -> query.add(byOtherName.getOrDefault(name, name), value));
        return query.build();
    }

    /** Returns the names of the allowed query parameters. */
    Set<String> inQuery() {
        return inQuery;
    }

    Parameters parameters() {
        return parameters;
    }

    /** Returns a 415 problem if the content type is unsupported. Throws if there is a body although the binding has none. */
    Optional<Problem> wrongBody(AggregatedHttpRequest request) {
        if (request.content().isEmpty()) {
            return Optional.empty();
        }
        if (!binding.body()) {
            requireNoBody(request);
        }
        return RequestJson.wrongType(request);
    }

    void requireNoBody(AggregatedHttpRequest request) {
        if (!request.content().isEmpty()) {
            throw InvalidFieldException.noting(
                    "body",
                    request.content().length() + " bytes",
                    "none: " + binding.http() + " takes parameters alone");
        }
    }

    /** Fills a request from the path and query. Throws {@link InvalidFieldException} if they are invalid. */
    void read(String rawPath, QueryParams query, Message.Builder request) {
        read(rawPath, query, MissingNode.getInstance(), request);
    }

    /** Fills a request from the path, the query and the body, which may be a missing node. */
    void read(String rawPath, QueryParams query, JsonNode body, Message.Builder request) {
        Map<String, String> path = binding.path().values(rawPath);
        for (String name : query.names()) {
            if (!inQuery.contains(name)) {
                throw new InvalidFieldException(name, query.get(name, ""), expected());
            }
            if (parameters.names().contains(name)) {
                parameters.set(request, name, query.getAll(name));
            }
        }
        if (!body.isMissingNode()) {
            JsonBody.read(body, request);
        }
        path.forEach((name, value) -> parameters.setFromPath(request, name, value));
    }

    private String expected() {
        List<String> names = new ArrayList<>(inQuery);
        return names.isEmpty() ? "no parameters: the body says it all" : "a parameter that there is: one of " + names;
    }
}
