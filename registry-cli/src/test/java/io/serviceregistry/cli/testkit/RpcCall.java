package io.serviceregistry.cli.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A request in JSON for a method of the native API, which can be sent over gRPC or translated to its REST route. */
public record RpcCall(MethodDescriptor method, String json) {
    private static final Pattern PATH_FIELD = Pattern.compile("\\{([\\w.]+)}");

    /** Parses the name of one of the methods, a space, and its request in JSON with single quotes. */
    public static RpcCall parse(List<MethodDescriptor> methods, String request) {
        String[] parts = request.split(" ", 2);
        return new RpcCall(
                methods.stream()
                        .filter(method -> method.getName().equals(parts[0]))
                        .findFirst()
                        .orElseThrow(),
                parts[1]);
    }

    /** Returns the methods of the native API that a node offers through server reflection. */
    public static List<MethodDescriptor> methodsOf(Channel channel) throws ReflectiveOperationException {
        var request = ServerReflectionRequest.newBuilder().setListServices("").build();
        var response = ClientCalls.blockingUnaryCall(
                channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), CallOptions.DEFAULT, request);
        List<MethodDescriptor> methods = new ArrayList<>();
        for (ServiceResponse service : response.getListServicesResponse().getServiceList()) {
            if (service.getName().startsWith("registry.v1.")) {
                Class<?> stubs =
                        Class.forName(service.getName().replace("registry.", "io.serviceregistry.proto.") + "Grpc");
                var descriptor = (ServiceDescriptor)
                        stubs.getMethod("getServiceDescriptor").invoke(null);
                methods.addAll(((ProtoServiceDescriptorSupplier) descriptor.getSchemaDescriptor())
                        .getServiceDescriptor()
                        .getMethods());
            }
        }
        return methods;
    }

    /** Returns the REST routes of a method, such as {@code PUT /v1/namespaces/{namespace}/quota}. */
    public static List<String> routesOf(MethodDescriptor method) {
        HttpRule rule = method.getOptions().getExtension(AnnotationsProto.http);
        return Stream.concat(Stream.of(rule), rule.getAdditionalBindingsList().stream())
                .filter(each -> each.getPatternCase() != HttpRule.PatternCase.PATTERN_NOT_SET)
                .map(each -> each.getPatternCase().name()
                        + ' '
                        + each.getField(HttpRule.getDescriptor()
                                .findFieldByNumber(each.getPatternCase().getNumber())))
                .toList();
    }

    /** Sends the request, and returns its responses. The iterator throws if the call fails. A client stream gets this one message. */
    public Iterator<DynamicMessage> overGrpc(Channel channel) throws IOException {
        DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
        JsonFormat.parser().merge(json.replace('\'', '"'), request);
        var call = io.grpc.MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())),
                        ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
                .setFullMethodName(method.getService().getFullName() + '/' + method.getName())
                .setType(MethodType.SERVER_STREAMING)
                .build();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES);
        return ClientCalls.blockingServerStreamingCall(channel, call, options, request.build());
    }

    /** Returns the HTTP method, the path and the optional body on the route whose path fields the request has, or empty if there is none. */
    public Optional<String> findRestRequest() throws IOException {
        ObjectNode fields = (ObjectNode) new ObjectMapper().readTree(json.replace('\'', '"'));
        return routesOf(method).stream()
                .filter(route -> PATH_FIELD
                        .matcher(route)
                        .results()
                        .allMatch(field -> fields.has(field.group(1).split("\\.", -1)[0])))
                .findFirst()
                .map(route -> restRequest(route, fields));
    }

    private static String restRequest(String route, ObjectNode fields) {
        String path = PATH_FIELD
                .matcher(route)
                .replaceAll(field ->
                        Matcher.quoteReplacement(take(fields, field.group(1)).asText()));
        fields.removeIf(value -> value.isObject() && value.isEmpty());
        if (!route.startsWith("DELETE") && !route.startsWith("GET")) {
            return path + ' ' + fields;
        }
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        fields.properties().forEach(field -> addParameters(query, field.getKey(), field.getValue()));
        return path + query;
    }

    private static void addParameters(StringJoiner query, String name, JsonNode value) {
        if (value.isValueNode()) {
            query.add(name + '=' + value.asText());
        } else if (value.isArray()) {
            value.forEach(element -> addParameters(query, name, element));
        } else {
            value.properties().forEach(field -> addParameters(query, name + '.' + field.getKey(), field.getValue()));
        }
    }

    private static JsonNode take(JsonNode object, String path) {
        String[] names = path.split("\\.", 2);
        return names.length == 1 ? ((ObjectNode) object).remove(path) : take(object.get(names[0]), names[1]);
    }
}
