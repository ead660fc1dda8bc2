package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests that the OpenAPI document matches the running API. */
class OpenApiDocumentTest {
    private static RestServerFixture rest;
    private static JsonNode document;

    @BeforeAll
    static void open() throws Exception {
        rest = RestServerFixture.open();
        document = rest.ok(rest.get("/openapi.json"));
    }

    @AfterAll
    static void close() throws Exception {
        rest.close();
    }

    @Test
    void documentIsValidOpenApi() {
        ParseOptions strict = new ParseOptions();
        strict.setResolve(true);
        SwaggerParseResult parsed = new OpenAPIV3Parser().readContents(document.toString(), null, strict);
        assertThat(parsed.getMessages()).isEmpty();
        assertThat(parsed.getOpenAPI().getPaths()).hasSize(document.get("paths").size());
    }

    @Test
    void describesEveryMethodAvailableOverHttp() {
        List<String> described = new ArrayList<>();
        restPaths()
                .forEach(path -> path.getValue()
                        .forEach(operation ->
                                described.add(operation.get("operationId").asText())));
        List<String> methods = new ArrayList<>();
        RestRoutes.SERVICES.forEach(service -> service.getMethods().forEach(method -> methods.add(method.getName())));
        assertThat(methods).contains("KeepAlive").hasSizeGreaterThan(10);
        methods.remove("KeepAlive"); // bidirectional streaming
        methods.remove("BootstrapCluster"); // a node without a cluster serves no REST API
        methods.remove("Backup"); // a file, not JSON
        methods.addAll(List.of("PollWatch", "PollWatchInCluster", "PollWatchWithFailover"));
        for (String scope : List.of("Service", "Zone")) {
            methods.add("SetOverrideOf" + scope);
            methods.add("ClearOverrideOf" + scope);
        }
        assertThat(described).containsExactlyInAnyOrderElementsOf(methods);
    }

    @Test
    void pathsDifferInMoreThanVariableNames() {
        List<String> shapes = new ArrayList<>();
        restPaths().forEach(path -> {
            shapes.add(path.getKey().replaceAll("\\{[^}]*}", "{}"));
            path.getValue().forEach(operation -> {
                for (JsonNode parameter : operation.get("parameters")) {
                    if (parameter.get("in").asText().equals("path")) {
                        assertThat(path.getKey())
                                .contains('{' + parameter.get("name").asText() + '}');
                    }
                }
            });
        });
        assertThat(shapes).doesNotHaveDuplicates();
    }

    @Test
    void everyDocumentedOperationIsServed() throws Exception {
        for (var path : restPaths()) {
            for (var operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                String body = operation.getValue().has("requestBody") ? "{}" : "";
                // An unknown parameter makes a watch fail immediately instead of streaming.
                String query = path.getKey().startsWith("/v1/watch") ? "?nothing=1" : "";
                HttpResponse<String> response =
                        rest.send(method, path.getKey().replaceAll("\\{[^}]*}", "x") + query, body);
                assertThat(response.statusCode())
                        .as("%s %s", method, path.getKey())
                        .isNotEqualTo(405);
                assertThat(response.body()).as("%s %s", method, path.getKey()).doesNotContain("no such path");
            }
        }
    }

    @Test
    void everyDocumentedParameterIsAccepted() throws Exception {
        int tried = 0;
        for (var path : restPaths()) {
            JsonNode get = path.getValue().path("get");
            for (JsonNode parameter : get.path("parameters")) {
                if (parameter.get("in").asText().equals("query")) {
                    String name = parameter.get("name").asText();
                    String asInJson = Pattern.compile("_(.)")
                            .matcher(name)
                            .replaceAll(found -> found.group(1).toUpperCase(Locale.ROOT));
                    String address = path.getKey().replaceAll("\\{[^}]*}", "x");
                    // An empty value may be rejected, but the parameter must not be reported as unknown.
                    String wrong = address.startsWith("/v1/watch") ? "&selector=!" : "";
                    for (String written : List.of(name, asInJson)) {
                        assertThat(rest.get(address + '?' + written + "=" + wrong)
                                        .body())
                                .as("%s of %s", written, path.getKey())
                                .doesNotContain("a known parameter");
                    }
                    tried++;
                }
            }
        }
        assertThat(tried).isGreaterThan(20);
    }

    @Test
    void referencedSchemasExistAndHaveDescriptions() {
        List<String> references = document.findValuesAsText("$ref");
        assertThat(references).contains("#/components/schemas/DiscoverResponse", "#/components/schemas/Problem");
        references.removeIf(reference -> !reference.startsWith("#/components/schemas/"));
        for (String reference : references) {
            JsonNode schema = document.at(reference.substring(1));
            assertThat(schema.isObject()).as(reference).isTrue();
            assertThat(schema.path("description").asText()).as(reference).isNotEmpty();
        }
        JsonNode discover = document.at("/paths")
                .get("/v1/namespaces/{namespace}/services/{service}/instances")
                .get("get");
        assertThat(discover.get("description").asText()).startsWith("Returns the instances of one service.");
        assertThat(discover.get("parameters").findValuesAsText("name"))
                .startsWith("namespace", "service", "filter")
                .endsWith("with_lease_state", "If-None-Match")
                .doesNotContain("without_lease_state");
        assertThat(document.get("openapi").asText()).isEqualTo("3.1.0");
    }

    /** A generated client has a class for each schema, and omits a request body that is not marked as required. */
    @Test
    void javaClientsCanBeGenerated() throws Exception {
        document.at("/components/schemas")
                .fieldNames()
                .forEachRemaining(name -> assertThatThrownBy(() -> Class.forName("java.lang." + name))
                        .as(name + " hides a class that every Java file knows")
                        .isInstanceOf(ClassNotFoundException.class));
        List<JsonNode> bodies = new ArrayList<>(document.get("paths").findValues("requestBody"));
        bodies.addAll(document.at("/components/requestBodies").findParents("content"));
        bodies.removeIf(body -> body.has("$ref"));
        assertThat(bodies)
                .hasSizeGreaterThan(5)
                .allSatisfy(
                        body -> assertThat(body.path("required").asBoolean()).isTrue());
    }

    /** Returns the paths that are generated from the protobuf schema. A cluster test checks the other routes. */
    private static List<Map.Entry<String, JsonNode>> restPaths() {
        return document.get("paths").properties().stream()
                .filter(path -> path.getKey().startsWith("/v1/"))
                .toList();
    }
}
