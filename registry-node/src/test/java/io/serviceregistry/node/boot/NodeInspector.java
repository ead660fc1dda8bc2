package io.serviceregistry.node.boot;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.protocol.consul.ConsulApiServer;
import io.serviceregistry.node.protocol.http.HttpServer;
import java.lang.reflect.Field;
import java.util.List;

/** Reads the state and the routes of a node that runs in this JVM, for the tests of other modules. */
public record NodeInspector(Node node) {

    public StateImage state() {
        return ((NodeComponents) read(node, "components"))
                .engine
                .state()
                .views()
                .current()
                .image();
    }

    /** Returns the routes of {@link HttpServer#routes}. */
    public List<String> httpRoutes() {
        return server(HttpServer.class).routes();
    }

    /** Returns the operations of the Consul API, such as {@code PUT /v1/kv/{name}}. */
    public List<String> consulOperations() {
        Object namespace = read(read(server(ConsulApiServer.class), "namespaces"), "configured");
        List<?> operations = (List<?>) read(namespace, "operations");
        return operations.stream().map(Object::toString).toList();
    }

    private <T> T server(Class<T> type) {
        return ((List<?>) read(node, "servers"))
                .stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
    }

    private static Object read(Object of, String name) {
        try {
            Field field = of.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(of);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
