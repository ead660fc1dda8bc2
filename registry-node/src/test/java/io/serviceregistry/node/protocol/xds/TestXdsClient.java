package io.serviceregistry.node.protocol.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

/** An ADS stream that a test drives request by request. Every response is checked against Envoy's schema. */
public final class TestXdsClient implements AutoCloseable {
    public static final String LDS = "type.googleapis.com/envoy.config.listener.v3.Listener";
    public static final String RDS = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration";
    public static final String CDS = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
    public static final String EDS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";

    public static final MethodDescriptor<ByteString, ByteString> METHOD = MethodDescriptor.newBuilder(
                    new BytesMarshaller(), new BytesMarshaller())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources")
            .build();

    private final ClientCall<ByteString, ByteString> call;
    private final BlockingQueue<ByteString> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> status = new CompletableFuture<>();
    private final Map<String, List<String>> names = new HashMap<>();
    private final Map<String, String> acknowledged = new HashMap<>();
    private final ObjectNode node = JsonNodeFactory.instance.objectNode().put("id", "test");
    private boolean sentNode;

    public TestXdsClient(Channel channel) {
        call = channel.newCall(METHOD, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ByteString response) {
                        responses.add(response);
                    }

                    @Override
                    public void onClose(Status closed, Metadata trailers) {
                        status.complete(closed);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
    }

    /** Returns a request for all clusters, without loading Envoy's classes. */
    public static ByteString wildcardRequest() {
        return XdsMessageWriter.message().add(XdsField.REQUEST_TYPE, CDS).toByteString();
    }

    /** Returns a request for the endpoints of a service, which acknowledges a response unless that is empty. Validates nothing. */
    public static ByteString endpointsRequest(String name, ByteString response) {
        return XdsMessageWriter.message()
                .add(XdsField.REQUEST_TYPE, EDS)
                .add(XdsField.REQUEST_NAMES, name)
                .add(XdsField.REQUEST_NONCE, new XdsMessageReader(response).string(XdsField.RESPONSE_NONCE))
                .toByteString();
    }

    /** Returns the version of an encoded response. */
    public static String version(ByteString response) {
        return new XdsMessageReader(response).string(XdsField.RESPONSE_VERSION);
    }

    /** Returns the names of the resources of a response. */
    public static List<String> names(JsonNode response) {
        return StreamSupport.stream(response.path("resources").spliterator(), false)
                .map(resource -> resource.path(resource.has("name") ? "name" : "cluster_name")
                        .asText())
                .toList();
    }

    /** Returns the addresses in a response, or in a part of one, as {@code host:port}. */
    public static List<String> addresses(JsonNode json) {
        return json.findValues("socket_address").stream()
                .map(socket -> socket.get("address").asText()
                        + ':'
                        + socket.get("port_value").asInt())
                .toList();
    }

    public TestXdsClient withMetadata(String key, String value) {
        node.withObjectProperty("metadata").put(key, value);
        return this;
    }

    public TestXdsClient withUserAgent(String name) {
        node.put("user_agent_name", name);
        return this;
    }

    public TestXdsClient inZone(String zone) {
        node.putObject("locality").put("zone", zone);
        return this;
    }

    /** Replaces the names of a type, without acknowledging a further response. */
    public TestXdsClient subscribe(String type, String... resources) {
        names.put(type, List.of(resources));
        send(request(type));
        return this;
    }

    /** Returns the next response, which must have the given type, and acknowledges it. */
    public JsonNode accept(String type) {
        JsonNode response = next(type);
        ack(response);
        return response;
    }

    /** Returns the next response, which must have the given type. */
    public JsonNode next(String type) {
        JsonNode response = next();
        assertThat(response.path("type_url").asText()).isEqualTo(type);
        return response;
    }

    public JsonNode next() {
        try {
            ByteString response = responses.poll(30, TimeUnit.SECONDS);
            assertThat(response)
                    .as("a response; status: %s", status.getNow(null))
                    .isNotNull();
            return EnvoySchema.response(response);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    public void ack(JsonNode response) {
        send(reply(response));
    }

    public void nack(JsonNode response, String reason) {
        ObjectNode request = reply(response);
        request.putObject("error_detail").put("code", 3).put("message", reason);
        send(request);
    }

    public void send(ByteString request) {
        call.sendMessage(request);
    }

    public void halfClose() {
        call.halfClose();
    }

    /** Returns the number of responses that have arrived and were not returned yet. */
    public int unread() {
        return responses.size();
    }

    public boolean isClosed() {
        return status.isDone();
    }

    /** Waits until the stream is closed, and returns its status as {@code CODE: description}. */
    public String awaitStatus() {
        Status closed = status.orTimeout(30, TimeUnit.SECONDS).join();
        return closed.getCode() + ": " + closed.getDescription();
    }

    @Override
    public void close() {
        call.cancel("the test has ended", null);
    }

    private ObjectNode reply(JsonNode response) {
        String type = response.get("type_url").asText();
        acknowledged.put(type, response.get("nonce").asText());
        return request(type);
    }

    private ObjectNode request(String type) {
        ObjectNode request = JsonNodeFactory.instance.objectNode().put("type_url", type);
        request.put("response_nonce", acknowledged.getOrDefault(type, ""));
        names.get(type).forEach(request.putArray("resource_names")::add);
        return request;
    }

    private void send(ObjectNode request) {
        if (!sentNode) {
            sentNode = true;
            request.set("node", node);
        }
        send(EnvoySchema.request(request.toString()));
    }

    private static final class BytesMarshaller implements MethodDescriptor.Marshaller<ByteString> {
        @Override
        public InputStream stream(ByteString message) {
            return message.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
