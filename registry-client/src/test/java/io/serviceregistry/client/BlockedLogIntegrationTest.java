package io.serviceregistry.client;

import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class BlockedLogIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Test
    void renewalsContinueWhileAnAppenderIsBlocked() {
        Logger logger = (Logger) LoggerFactory.getLogger(AutoRenewedRegistration.class);
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                resumed.join();
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Level level = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try (ScriptedNode node = new ScriptedNode("n1");
                RegistryClient client =
                        RegistryClient.builder().addresses(node.address()).build()) {
            client.keepRegistered(InstanceSpec.of("payments", "i-1", "http://10.0.0.7:8080")
                    .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1))));

            await().atMost(TIMEOUT)
                    .until(() -> node.received(KeepAliveRequest.class).size() >= 3);

            resumed.complete(true);
            await().atMost(TIMEOUT)
                    .until(() -> lines.stream().anyMatch(line -> line.startsWith("Registered default/payments")));
        } finally {
            resumed.complete(true);
            logger.detachAppender(appender);
            logger.setLevel(level);
        }
    }
}
