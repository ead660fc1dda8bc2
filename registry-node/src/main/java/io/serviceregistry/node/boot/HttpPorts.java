package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.DoorConfig;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.http.HttpServer;
import io.serviceregistry.node.tls.Tls;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Collects HTTP routes by port, and builds one server for each port. APIs that are configured with the same port share a server. */
final class HttpPorts {
    private record Served(Listener listener, List<HttpRoutes> routes) {}

    private final NodeConfig config;
    private final Tls tls;
    private final Rooms rooms;
    private final Map<Integer, Served> byPort = new LinkedHashMap<>();

    HttpPorts(NodeConfig config, Tls tls, Rooms rooms) {
        this.config = config;
        this.tls = tls;
        this.rooms = rooms;
    }

    /** Adds routes to the node's main HTTP port. Does nothing if the node has no HTTP port. */
    void add(Supplier<List<HttpRoutes>> routes) {
        Listener.forHttp(config, tls, rooms).ifPresent(listener -> on(listener).addAll(routes.get()));
    }

    /** Adds the routes of an API if it is enabled: to its own port if it has one, otherwise to the main HTTP port. */
    void add(DoorConfig door, Supplier<HttpRoutes> routes) {
        if (door.enabled() && door.hasOwnPort()) {
            on(Listener.forDoor(config, door, tls, rooms)).add(routes.get());
        } else if (door.enabled()) {
            add(() -> List.of(routes.get()));
        }
    }

    /** Builds one server for each port. Every server applies {@code rules} before its own routes. */
    List<Door> servers(List<HttpRoutes> rules, CallObserver calls) {
        return byPort.values().stream()
                .<Door>map(port -> new HttpServer(
                        port.listener(),
                        Stream.concat(rules.stream(), port.routes().stream()).toList(),
                        config.limits(),
                        calls))
                .toList();
    }

    private List<HttpRoutes> on(Listener listener) {
        return byPort.computeIfAbsent(listener.address().getPort(), port -> new Served(listener, new ArrayList<>()))
                .routes();
    }
}
