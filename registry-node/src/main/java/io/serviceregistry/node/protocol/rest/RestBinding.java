package io.serviceregistry.node.protocol.rest;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.linecorp.armeria.common.HttpMethod;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.proto.v1.RenewRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The mapping of a gRPC method to an HTTP method and path, from its {@code google.api.http} annotation.
 *
 * @param body true if the request fields that are not in the path come from the body, false if they come from the query
 * @param additional true if this is one of the method's {@code additional_bindings}
 */
record RestBinding(MethodDescriptor method, HttpMethod http, PathTemplate path, boolean body, boolean additional) {
    private static final String WHOLE_REQUEST = "*";

    /** Returns the bindings of a gRPC service in declaration order. Methods without an annotation are not exposed over HTTP. */
    static List<RestBinding> of(ServiceDescriptor service) {
        List<RestBinding> bindings = new ArrayList<>();
        for (MethodDescriptor method : service.getMethods()) {
            if (method.getOptions().hasExtension(AnnotationsProto.http)) {
                HttpRule rule = method.getOptions().getExtension(AnnotationsProto.http);
                bindings.add(of(method, rule, false));
                rule.getAdditionalBindingsList().forEach(more -> bindings.add(of(method, more, true)));
            }
        }
        return bindings;
    }

    private static RestBinding of(MethodDescriptor method, HttpRule rule, boolean additional) {
        if (!rule.getBody().isEmpty() && !rule.getBody().equals(WHOLE_REQUEST)) {
            throw new IllegalArgumentException(method.getFullName() + ": body: " + rule.getBody() + " (expected: *)");
        }
        boolean body = rule.getBody().equals(WHOLE_REQUEST);
        return switch (rule.getPatternCase()) {
            case GET -> new RestBinding(method, HttpMethod.GET, new PathTemplate(rule.getGet()), body, additional);
            case PUT -> new RestBinding(method, HttpMethod.PUT, new PathTemplate(rule.getPut()), body, additional);
            case POST -> new RestBinding(method, HttpMethod.POST, new PathTemplate(rule.getPost()), body, additional);
            case DELETE ->
                new RestBinding(method, HttpMethod.DELETE, new PathTemplate(rule.getDelete()), body, additional);
            case PATCH ->
                new RestBinding(method, HttpMethod.PATCH, new PathTemplate(rule.getPatch()), body, additional);
            case CUSTOM, PATTERN_NOT_SET ->
                throw new IllegalArgumentException(method.getFullName() + " (expected: a method of HTTP)");
        };
    }

    /** Returns true if this is the long-poll variant of a streaming method, with one response per request. */
    boolean isLongPoll() {
        return path.text().endsWith(":poll");
    }

    boolean isRenewal() {
        return method.getInputType().equals(RenewRequest.getDescriptor());
    }

    /** Returns true if the method belongs to {@code FederationService}, whose responses may come from another cluster. */
    boolean isFederated() {
        return method.getService().getName().equals("FederationService");
    }

    /** Returns true for a field that the request shares with other methods, and that this method rejects or ignores. */
    boolean isUnused(String field) {
        return switch (field) {
            case "cluster" -> !method.getName().endsWith("InCluster");
            case "min_healthy" -> !method.getName().endsWith("WithFailover");
            case "resume.resume_tag" -> !isFederated();
            default -> false;
        };
    }

    /** Returns the unique OpenAPI operation id. An additional binding is named after its resource, as in {@code SetOverrideOfZone}. */
    String name() {
        if (isLongPoll()) {
            return "Poll" + method.getName();
        }
        return additional ? method.getName() + "Of" + subject() : method.getName();
    }

    private String subject() {
        String field = path.fields().get(0);
        String subject = field.substring(0, field.indexOf('.'));
        return subject.substring(0, 1).toUpperCase(Locale.ROOT) + subject.substring(1);
    }

    CallKind kind() {
        return http == HttpMethod.GET ? CallKind.READ : CallKind.WRITE;
    }
}
