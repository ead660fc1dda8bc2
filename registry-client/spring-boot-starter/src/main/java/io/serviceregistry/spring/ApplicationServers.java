package io.serviceregistry.spring;

import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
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
    private final @Nullable ApplicationGrpcServers grpc;

    ApplicationServers(ApplicationContext context) {
        this.context = context;
        this.grpc = ClassUtils.isPresent("io.grpc.Server", getClass().getClassLoader())
                ? new ApplicationGrpcServers(context)
                : null;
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
        if (grpc != null) {
            grpc.addIfServer(announced);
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
        return grpc == null ? Optional.empty() : grpc.findAddress();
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
        return grpc != null && grpc.isAnyStopped();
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
}
