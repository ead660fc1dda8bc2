package io.serviceregistry.node.protocol.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.QueryParamsBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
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
final class RestRequestReader {
    private static final Pattern AFTER_UNDERSCORE = Pattern.compile("_([a-z0-9])");

    private final RestBinding binding;
    private final ProtoFieldParameters parameters;
    private final Set<String> queryNames;
    private final Map<String, String> byCamelCase = new HashMap<>();

    RestRequestReader(RestBinding binding) {
        this.binding = binding;
        this.parameters = new ProtoFieldParameters(binding.method().getInputType());
        this.queryNames = new LinkedHashSet<>();
        if (!binding.body()) {
            queryNames.addAll(parameters.names());
            queryNames.removeAll(binding.path().fields());
            binding.path()
                    .fields()
                    .forEach(taken -> queryNames.removeIf(name -> !parameters.areCompatible(taken, name)));
            queryNames.remove(LeaseStateParameter.GRPC_FIELD); // REST has only with_lease_state
            queryNames.removeIf(name -> name.startsWith("bookmark_sharing.")); // gRPC only
            if (binding.isLongPoll()) {
                queryNames.removeIf(name -> name.startsWith("resume."));
            }
        }
        RestOnlyParameter.of(binding).stream()
                .filter(RestOnlyParameter::inQuery)
                .forEach(extra -> queryNames.add(extra.name()));
        queryNames.forEach(name -> byCamelCase.put(camelCase(name), name));
    }

    private static String camelCase(String name) {
        return AFTER_UNDERSCORE.matcher(name).replaceAll(found -> found.group(1).toUpperCase(Locale.ROOT));
    }

    /** Returns the query parameters with camel-case names such as {@code leaseId} converted to the schema's field names. */
    QueryParams query(ServiceRequestContext ctx) {
        QueryParamsBuilder query = QueryParams.builder();
        ctx.queryParams().forEach((name, value) -> query.add(byCamelCase.getOrDefault(name, name), value));
        return query.build();
    }

    /** Returns the value of a query parameter that must not be repeated. */
    static String singleValue(QueryParams query, String name, String defaultValue) {
        List<String> values = query.getAll(name);
        if (values.size() > 1) {
            throw FieldValidationException.describing(name, values.size() + " of them", "at most one");
        }
        return values.isEmpty() ? defaultValue : values.get(0);
    }

    Set<String> queryNames() {
        return queryNames;
    }

    ProtoFieldParameters parameters() {
        return parameters;
    }

    /** Returns a 415 problem if the content type is unsupported. Throws if there is a body although the binding has none. */
    Optional<ProblemDetails> checkBody(AggregatedHttpRequest request) {
        if (request.content().isEmpty()) {
            return Optional.empty();
        }
        if (!binding.body()) {
            requireNoBody(request);
        }
        return JsonRequestParser.checkContentType(request);
    }

    void requireNoBody(AggregatedHttpRequest request) {
        if (!request.content().isEmpty()) {
            throw FieldValidationException.describing(
                    "body",
                    request.content().length() + " bytes",
                    "none: " + binding.http() + " takes parameters alone");
        }
    }

    /** Fills a request from the path, the query and the body, which may be a missing node. */
    void read(String rawPath, QueryParams query, JsonNode body, Message.Builder request) {
        Map<String, String> path = binding.path().values(rawPath);
        for (String name : query.names()) {
            if (!queryNames.contains(name)) {
                throw new FieldValidationException(name, query.get(name, ""), expected());
            }
            if (parameters.names().contains(name)) {
                parameters.set(request, name, query.getAll(name));
            }
        }
        if (!body.isMissingNode()) {
            ProtoJsonReader.read(body, request);
        }
        path.forEach((name, value) -> parameters.setFromPath(request, name, value));
        EmptyScopeGuard.check(request, query, body);
    }

    private String expected() {
        List<String> names = new ArrayList<>(queryNames);
        names.removeIf(binding::isUnused);
        return names.isEmpty() ? "no parameters in the query" : "a known parameter: one of " + names;
    }
}
