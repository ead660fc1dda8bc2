package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.support.GenericApplicationContext;

class ApplicationServersTest {

    @Test
    void anEventWithoutGetServerCountsOnlyIfItsSourceIsAServer() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start();
        try (var context = new GenericApplicationContext()) {
            ApplicationServers servers = new ApplicationServers(context);
            context.addApplicationListener(servers);
            context.refresh();

            context.publishEvent(new GrpcServerStartedEvent(context));
            assertThat(servers.findGrpc()).isEmpty();

            context.publishEvent(new GrpcServerStartedEvent(server));
            assertThat(servers.findGrpc().map(ApplicationServers.ListenAddress::port))
                    .contains(server.getPort());
        } finally {
            server.shutdownNow();
        }
    }

    /** An event with the same class name as Spring gRPC's server start event, but without {@code getServer()}. */
    static final class GrpcServerStartedEvent extends ApplicationEvent {
        private static final long serialVersionUID = 1L;

        GrpcServerStartedEvent(Object source) {
            super(source);
        }
    }
}
