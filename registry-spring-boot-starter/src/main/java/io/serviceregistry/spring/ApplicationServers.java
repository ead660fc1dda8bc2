package io.serviceregistry.spring;

import io.grpc.Server;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.util.ClassUtils;

/** Finds the servers that accept the application's calls: an embedded web server, a servlet container, and a gRPC server. */
final class ApplicationServers implements SmartApplicationListener {

    /**
     * The simple class names of gRPC server start events. Those of Spring gRPC, net.devh's starter and LogNet's starter have
     * {@code getServer()}. Other libraries use the same names for events whose source is the server, or that have no server at all.
     */
    private static final Set<String> GRPC_EVENTS = Set.of("GrpcServerStartedEvent", "GRpcServerInitializedEvent");

    private static final String SERVLET_CONTEXT = "servletContext";

    /**
     * The port, scheme and address on which a server of the application listens.
     *
     * @param scheme the scheme, or null to derive it from Spring Boot's {@code server.ssl} properties
     * @param address the bound address, or null to use Spring Boot's {@code server.address}
     */
    record ListenAddress(
            int port, @Nullable String scheme, @Nullable InetAddress address) {}

    private final ApplicationContext context;
    private final List<Server> grpcServers = new CopyOnWriteArrayList<>();

    ApplicationServers(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return GRPC_EVENTS.contains(type.getSimpleName());
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        Object announced = ClassUtils.hasMethod(event.getClass(), "getServer")
                ? ReflectiveCalls.call(event, "getServer")
                : event.getSource();
        if (announced instanceof Server server) {
            grpcServers.removeIf(Server::isShutdown);
            grpcServers.add(server);
        }
    }

    Optional<ListenAddress> findWeb() {
        if (isEmbedded()) {
            return findPort("local.server.port");
        }
        if (!context.containsBean(SERVLET_CONTEXT)) {
            return Optional.empty();
        }
        // Prefer Tomcat's connector: a servlet container ignores server.port, which is often left over from
        // development.
        return TomcatConnectors.find(ManagementFactory.getPlatformMBeanServer()).or(() -> findPort("server.port"));
    }

    Optional<ListenAddress> findGrpc() {
        return Stream.concat(grpcServers.stream(), context.getBeanProvider(Server.class).stream())
                .flatMap(ApplicationServers::sockets)
                .map(socket -> new ListenAddress(socket.getPort(), "grpc", socket.getAddress()))
                .findFirst();
    }

    /** Returns the context path of a WAR; empty if the application is not deployed in a servlet container. */
    Optional<String> findWarPath() {
        return isEmbedded() || !context.containsBean(SERVLET_CONTEXT)
                ? Optional.empty()
                : Optional.of((String) ReflectiveCalls.get(context.getBean(SERVLET_CONTEXT), "getContextPath"));
    }

    boolean hasWebActuator() {
        return context.containsBean("webEndpointDiscoverer");
    }

    boolean isGrpcServerStopped() {
        return grpcServers.stream().anyMatch(Server::isShutdown);
    }

    /** Returns true in a {@code @SpringBootTest} with the default web environment, in which nothing listens. */
    boolean isMockWebEnvironment() {
        return context.containsBean(SERVLET_CONTEXT)
                && ClassUtils.getPackageName(context.getBean(SERVLET_CONTEXT).getClass())
                        .matches("org\\.springframework\\.(.*\\.)?mock\\..*");
    }

    /** Returns true if an embedded web server has started, in which case Spring Boot sets {@code local.server.port}. */
    private boolean isEmbedded() {
        return context.getEnvironment().containsProperty("local.server.port");
    }

    private Optional<ListenAddress> findPort(String property) {
        int port = context.getEnvironment().getProperty(property, Integer.class, 0);
        return port > 0 ? Optional.of(new ListenAddress(port, null, null)) : Optional.empty();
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
