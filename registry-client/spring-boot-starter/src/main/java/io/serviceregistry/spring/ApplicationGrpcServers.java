package io.serviceregistry.spring;

import io.grpc.Server;
import io.serviceregistry.spring.ApplicationServers.ListenAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** Tracks the application's gRPC servers. The only class that refers to gRPC, which is absent if the application uses the shaded client. */
final class ApplicationGrpcServers {
    private final ApplicationContext context;
    private final List<Server> announced = new CopyOnWriteArrayList<>();

    ApplicationGrpcServers(ApplicationContext context) {
        this.context = context;
    }

    void addIfServer(@Nullable Object candidate) {
        if (candidate instanceof Server server) {
            announced.removeIf(Server::isShutdown);
            announced.add(server);
        }
    }

    Optional<ListenAddress> findAddress() {
        return Stream.concat(announced.stream(), context.getBeanProvider(Server.class).stream())
                .flatMap(ApplicationGrpcServers::sockets)
                .map(socket -> new ListenAddress(socket.getPort(), "grpc", socket.getAddress()))
                .findFirst();
    }

    boolean isAnyStopped() {
        return announced.stream().anyMatch(Server::isShutdown);
    }

    /** Returns the TCP addresses of a gRPC server. Skips in-process servers and Unix domain sockets, which have no port. */
    private static Stream<InetSocketAddress> sockets(Server server) {
        try {
            return server.getListenSockets().stream()
                    .filter(InetSocketAddress.class::isInstance)
                    .map(InetSocketAddress.class::cast);
        } catch (IllegalStateException | UnsupportedOperationException notListening) {
            return Stream.empty();
        }
    }
}
