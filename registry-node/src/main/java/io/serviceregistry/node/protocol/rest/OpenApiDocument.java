package io.serviceregistry.node.protocol.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Builds the OpenAPI 3.1 document of the HTTP port. The REST API is generated from the protobuf schema, its annotations and its comments,
 * so it cannot drift from the implementation. The other routes come from {@code openapi/routes.yaml}.
 */
final class OpenApiDocument {
    private static final String INFO =
            "The methods of the gRPC API that are available over HTTP. Any node serves any request, except for changes of "
                    + "membership, leadership and feature level, which only the leader serves. "
                    + "64-bit numbers are strings. Values of enumerations may be sent without the prefix of their type.";

    private final ObjectNode document = JsonNodeFactory.instance.objectNode();
    private final ProtoComments comments = ProtoComments.load();
    private final OpenApiSchemas schemas = new OpenApiSchemas(comments);

    OpenApiDocument(List<RestBinding> bindings) {
        document.put("openapi", "3.1.0");
        document.putObject("info")
                .put("title", "Service registry")
                .put("version", "v1")
                .put("description", INFO);
        ObjectNode paths = document.putObject("paths");
        bindings.forEach(binding -> paths.withObjectProperty(binding.path().displayName())
                .set(binding.http().name().toLowerCase(Locale.ROOT), operation(binding)));
        ObjectNode components = document.putObject("components");
        schemas.all().set("Problem", problem());
        components.set("schemas", schemas.all());
        components.withObject("/securitySchemes/token").put("type", "http").put("scheme", "bearer");
        ArrayNode security = document.putArray("security");
        security.addObject().putArray("token");
        security.addObject(); // the token is optional while access control is not enforced
        addOtherRoutes(document);
    }

    private static void addOtherRoutes(ObjectNode document) {
        try (InputStream yaml = OpenApiDocument.class.getResourceAsStream("/openapi/routes.yaml")) {
            // Merges the paths and components of the YAML file into the document.
            new YAMLMapper().readerForUpdating(document).readValue(yaml);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private ObjectNode operation(RestBinding binding) {
        MethodDescriptor method = binding.method();
        ObjectNode operation = JsonNodeFactory.instance.objectNode();
        operation.put("operationId", binding.name());
        operation.putArray("tags").add(method.getService().getName());
        operation.put("description", comments.of(method.getFullName()));
        parameters(operation.putArray("parameters"), binding);
        if (binding.body()) {
            ObjectNode body = operation.putObject("requestBody").put("required", true);
            content(body, "application/json").set("schema", schemas.reference(method.getInputType()));
        }
        ObjectNode responses = operation.putObject("responses");
        describeResponse(responses.putObject("200"), binding);
        if (EntityTag.appliesTo(binding)) {
            responses.putObject("304").put("description", "Not modified.");
        }
        ObjectNode error = responses.putObject("default").put("description", "An error.");
        content(error, "application/problem+json").putObject("schema").put("$ref", "#/components/schemas/Problem");
        return operation;
    }

    private void parameters(ArrayNode parameters, RestBinding binding) {
        RestRequestReader reader = new RestRequestReader(binding);
        for (String name : binding.path().fields()) {
            parameter(parameters, reader, name)
                    .put("name", PathTemplate.displayName(name))
                    .put("in", "path")
                    .put("required", true);
        }
        for (String name : reader.queryNames()) {
            if (reader.parameters().names().contains(name) && !binding.isUnused(name)) {
                parameter(parameters, reader, name).put("in", "query");
            }
        }
        for (RestOnlyParameter extra : RestOnlyParameter.of(binding)) {
            ObjectNode parameter = parameters.addObject();
            parameter.put("name", extra.name()).put("in", extra.inQuery() ? "query" : "header");
            parameter.put("description", extra.description());
            parameter.putObject("schema").put("type", extra.type());
        }
    }

    private ObjectNode parameter(ArrayNode parameters, RestRequestReader reader, String name) {
        FieldDescriptor field = reader.parameters().field(name);
        ObjectNode parameter = parameters.addObject().put("name", name);
        parameter.put("description", comments.of(field.getFullName()));
        return parameter.set("schema", schemas.parameter(field));
    }

    private void describeResponse(ObjectNode response, RestBinding binding) {
        ObjectNode message = schemas.reference(binding.method().getOutputType());
        if (binding.isLongPoll()) {
            response.put("description", "The next update of the watch, and the position to resume from.");
            ObjectNode poll = content(response, "application/json").putObject("schema");
            poll.put("type", "object");
            ObjectNode properties = poll.putObject("properties");
            addStrings(properties, "cluster_id", "founding_id", "revision");
            if (binding.isFederated()) {
                addStrings(properties, RestWatchHandler.RESUME_TAG);
            }
            properties.putObject("responses").put("type", "array").set("items", message);
        } else if (binding.method().isServerStreaming()) {
            String type = binding.method().getOutputType().getName();
            response.put(
                    "description",
                    "Server-sent events. The data of each is a " + type
                            + "; that of the final event, `error`, is a Problem.");
            content(response, "text/event-stream").putObject("schema").put("type", "string");
        } else {
            response.put("description", "Success.");
            content(response, "application/json").set("schema", message);
        }
    }

    private static ObjectNode problem() {
        ObjectNode problem = JsonNodeFactory.instance.objectNode().put("type", "object");
        problem.put("description", "An error in the format of RFC 9457.");
        ObjectNode properties = problem.putObject("properties");
        addStrings(properties, "type", "title", "detail");
        properties.putObject("status").put("type", "integer");
        ObjectNode reason = properties.putObject("reason").put("type", "string");
        reason.put("description", "The stable error code, as in `ErrorReason`.");
        addStrings(properties.putObject("particulars").put("type", "object"), "additionalProperties");
        return problem;
    }

    private static void addStrings(ObjectNode schemas, String... names) {
        Stream.of(names).forEach(name -> schemas.putObject(name).put("type", "string"));
    }

    private static ObjectNode content(ObjectNode parent, String mediaType) {
        return parent.putObject("content").putObject(mediaType);
    }

    @Override
    public String toString() {
        return document.toPrettyString();
    }
}
