package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpMethod;
import io.serviceregistry.internal.consul.ConsulHeaders;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the namespace that a request to the Consul API selects. */
final class RequestedNamespace {

    private static final String FIELD = "Namespace";

    private static final Set<String> ROUTES_WITH_FIELD = Set.of(
            "agent/service/register",
            "agent/check/register",
            "catalog/register",
            "catalog/deregister",
            "session/create",
            "txn");

    /** The reads that take {@code *}, besides the lists of keys. */
    private static final Set<String> ROUTES_OF_ALL = Set.of(
            "catalog/services",
            "catalog/service/",
            "catalog/node-services/",
            "health/service/",
            "health/checks/",
            "health/node/",
            "health/state/",
            "session/list",
            "session/node/");

    private RequestedNamespace() {}

    /** Returns the namespace, or an empty string for that of {@code consul.namespace}. */
    static String of(ConsulRequest call) {
        String parameter = call.parameter("ns");
        String outer = parameter.isEmpty() ? call.request().headers().get(ConsulHeaders.NAMESPACE, "") : parameter;
        if (parameter.isEmpty() && !outer.isEmpty() && !outer.equals("default") && call.isFromAgent()) {
            // Later agents send the parameter. That one ignores the header in its cache and in its own services.
            throw ConsulApiException.invalid(
                    "An agent of 1.3.0 does not support " + ConsulHeaders.NAMESPACE + ": upgrade the agent");
        }
        Set<String> named = ROUTES_WITH_FIELD.contains(call.route()) && hasField(call) ? inBody(call, outer) : Set.of();
        if (named.size() > 1) {
            throw ConsulApiException.invalid("The request names several namespaces: send one request for each");
        }
        if (named.isEmpty() && outer.isEmpty()) {
            return "";
        }
        String namespace = ConsulHeaders.selectNamespace(Stream.concat(named.stream(), Stream.of(outer)));
        if (NamespaceSelector.isAll(namespace) && takesAll(call)) {
            return namespace;
        }
        ConsulHeaders.findInvalidNamespace(namespace).ifPresent(error -> {
            throw ConsulApiException.invalid(error);
        });
        return namespace;
    }

    private static boolean takesAll(ConsulRequest call) {
        return call.route().equals("kv/")
                ? call.request().method() == HttpMethod.GET && (call.has("recurse") || call.has("keys"))
                : ROUTES_OF_ALL.contains(call.route());
    }

    /** Returns true if any object of the body has the field. The handler reports a malformed body. */
    private static boolean hasField(ConsulRequest call) {
        try {
            return ConsulJsonObject.hasAnywhere(call.json(), FIELD);
        } catch (FieldValidationException malformed) {
            return false;
        }
    }

    /** Returns the namespaces of the parts of the body. */
    private static Set<String> inBody(ConsulRequest call, String outer) {
        Set<String> named = new HashSet<>();
        if (call.route().equals("txn")) {
            ConsulJsonObject.list("body", call.json(), ConsulJsonObject::new)
                    .forEach(operation -> named.add(orElse(operation.object("KV"), outer)));
            return named;
        }
        ConsulJsonObject body = call.body();
        if (call.route().equals("session/create")) {
            named.add(orElse(body, outer));
        }
        Stream.of(
                        List.of(body, body.object("Service"), body.object("Check")),
                        body.objects("Checks"),
                        body.objects("ServiceChecks"))
                .flatMap(List::stream)
                .map(part -> part.text(FIELD))
                .filter(name -> !name.isEmpty())
                .forEach(named::add);
        return named;
    }

    private static String orElse(ConsulJsonObject part, String outer) {
        String own = part.text(FIELD);
        return own.isEmpty() ? (outer.isEmpty() ? "default" : outer) : own;
    }
}
