package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.server.ServerBuilder;

/** A group of HTTP routes and their handlers. */
public interface HttpRoutes {

    /** Adds the routes to a server builder. Handlers run on event loops and must not block. */
    void addTo(ServerBuilder server);
}
