package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.JsonFormat;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.proto.v1.SetGrantRequest;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** Sends requests to the HTTP ports of a test cluster's nodes. */
final class ClusterHttpClient {
    private final HttpClient client;
    private final String token;
    private final String forwardedFor;
    private final InProcessCluster nodes;

    ClusterHttpClient(InProcessCluster nodes) {
        this(nodes, HttpClient.newHttpClient(), "", "");
    }

    private ClusterHttpClient(InProcessCluster nodes, HttpClient client, String token, String forwardedFor) {
        this.forwardedFor = forwardedFor;
        this.client = client;
        this.token = token;
        this.nodes = nodes;
    }

    /** Returns a client that sends the given bearer token, or no token if it is empty. */
    ClusterHttpClient withToken(String other) {
        return new ClusterHttpClient(nodes, client, other, forwardedFor);
    }

    /** Returns a client that acts as a proxy for a caller with the given address. */
    ClusterHttpClient from(String address) {
        return new ClusterHttpClient(nodes, client, token, address);
    }

    /** Sets an access grant through the given node. */
    void grant(String node, SetGrant grant) throws Exception {
        SetGrantRequest.Builder request =
                SetGrantRequest.newBuilder().setWho(grant.principal()).setTokenHash(grant.tokenHash());
        grant.rules()
                .forEach(rule -> request.addRulesBuilder()
                        .addAllVerbsValue(
                                rule.verbs().stream().map(AccessVerb::number).toList())
                        .setNamespace(rule.namespace())
                        .setService(rule.service()));
        ok("POST", node, "/v1/grants", JsonFormat.printer().print(request));
    }

    HttpResponse<String> send(String method, String node, String path, String body) throws Exception {
        return client.send(request(method, node, path, body), BodyHandlers.ofString());
    }

    /** Returns the status code without reading the body, so it also works for streaming responses. */
    int status(String method, String node, String path, String body) throws Exception {
        HttpResponse<InputStream> response =
                client.send(request(method, node, path, body), BodyHandlers.ofInputStream());
        response.body().close();
        return response.statusCode();
    }

    private HttpRequest request(String method, String node, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(nodes.http(node) + path))
                .timeout(Duration.ofSeconds(30))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!body.isEmpty()) {
            request.header("content-type", "application/json");
        }
        if (!token.isEmpty()) {
            request.header("authorization", "Bearer " + token);
        }
        if (!forwardedFor.isEmpty()) {
            request.header("x-forwarded-for", forwardedFor);
        }
        return request.build();
    }

    JsonNode ok(String method, String node, String path, String body) throws Exception {
        HttpResponse<String> response = send(method, node, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }
}
