package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.spring.payment.PaymentApplication;
import io.serviceregistry.test.ServiceRegistryTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Set;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.support.SpringBootServletInitializer;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;

/** Tests the registration of applications without an embedded web server: WARs, gRPC servers and batch jobs. */
@ServiceRegistryTest
@Tag("long-form")
class ServerKindsClusterTest {
    private static final String NO_WEB = "spring.main.web-application-type=none";
    private static final String NO_DRAIN = "serviceregistry.registration.drain=0";

    @Test
    void aWarIsRegisteredWithItsActuatorUntilItIsUndeployed(EmbeddedRegistry registry, @TempDir Path directory)
            throws Exception {
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(directory.toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.init();
        int port = tomcat.getConnector().getLocalPort();
        SpringBootServletInitializer war = new SpringBootServletInitializer() {
            @Override
            protected SpringApplicationBuilder configure(SpringApplicationBuilder builder) {
                return builder.sources(PaymentApplication.class)
                        .properties(
                                "spring.application.name=war",
                                "serviceregistry.addresses=" + registry.address(),
                                "server.address=127.0.0.1",
                                "server.port=" + port,
                                NO_DRAIN);
            }
        };
        Context context = tomcat.addContext("/shop", directory.toString());
        context.setParentClassLoader(getClass().getClassLoader());
        context.addServletContainerInitializer((classes, servletContext) -> war.onStartup(servletContext), Set.of());

        try (var client = RegistryClient.builder().addresses(registry.address()).build()) {
            try {
                tomcat.start();
                assertThat(TestApplications.awaitInstance(client, "war").spec().endpoints())
                        .containsExactly(
                                new Endpoint("http", "http://127.0.0.1:" + port),
                                new Endpoint("management", "http://127.0.0.1:" + port + "/shop/actuator"));
            } finally {
                tomcat.stop();
                tomcat.destroy();
            }
            TestApplications.awaitStatuses(client, "war");
        }
    }

    @Test
    void aGrpcServerIsRegisteredAtItsPortAlsoAfterARestart(EmbeddedRegistry registry) {
        try (var application =
                TestApplications.start(GrpcApplication.class, "grpc", registry.address(), NO_WEB, NO_DRAIN)) {
            RegistryClient client = application.getBean(RegistryClient.class);
            GrpcLifecycle grpc = application.getBean(GrpcLifecycle.class);
            assertThat(TestApplications.awaitInstance(client, "grpc").spec().endpoints())
                    .containsExactly(new Endpoint("grpc", "grpc://127.0.0.1:" + grpc.server.getPort()));

            application.stop();
            TestApplications.awaitStatuses(client, "grpc");
            application.start();

            assertThat(TestApplications.awaitInstance(client, "grpc").spec().endpoints())
                    .containsExactly(new Endpoint("grpc", "grpc://127.0.0.1:" + grpc.server.getPort()));
        }
    }

    @Test
    void anApplicationWithoutAPortCannotMeetRequiredWithin(EmbeddedRegistry registry) {
        String required = "serviceregistry.registration.required-within=1m";

        assertThatThrownBy(() ->
                        TestApplications.start(PaymentApplication.class, "job", registry.address(), NO_WEB, required))
                .hasMessageContainingAll("required-within", "serviceregistry.instance.port");
    }

    @EnableAutoConfiguration
    static class GrpcApplication {
        @Bean
        GrpcLifecycle grpcLifecycle(ApplicationEventPublisher events) {
            return new GrpcLifecycle(events);
        }
    }

    /** Starts a gRPC server and publishes its start event, as Spring gRPC does. */
    static final class GrpcLifecycle implements SmartLifecycle {
        private final ApplicationEventPublisher events;
        private volatile Server server;

        GrpcLifecycle(ApplicationEventPublisher events) {
            this.events = events;
        }

        @Override
        public void start() {
            try {
                server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                        .build()
                        .start();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            events.publishEvent(new GrpcServerStartedEvent(server));
        }

        @Override
        public void stop() {
            server.shutdownNow();
        }

        @Override
        public boolean isRunning() {
            return server != null && !server.isShutdown();
        }
    }

    static final class GrpcServerStartedEvent extends ApplicationEvent {
        private static final long serialVersionUID = 1L;

        GrpcServerStartedEvent(Server server) {
            super(server);
        }

        public Server getServer() {
            return (Server) getSource();
        }
    }
}
