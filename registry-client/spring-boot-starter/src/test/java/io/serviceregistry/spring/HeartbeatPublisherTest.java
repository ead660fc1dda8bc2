package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.HeartbeatMonitor;

class HeartbeatPublisherTest {

    @Test
    @Timeout(120)
    void eachEventHasANewValueEvenAfterAListenerFails() throws InterruptedException {
        BlockingQueue<Object> values = new LinkedBlockingQueue<>();
        HeartbeatPublisher heartbeats = new HeartbeatPublisher(
                event -> {
                    values.add(((HeartbeatEvent) event).getValue());
                    throw new IllegalStateException("a listener of the application");
                },
                Duration.ofMillis(50));
        HeartbeatMonitor ofGateway = new HeartbeatMonitor();
        heartbeats.start();
        try {
            assertThat(ofGateway.update(values.take())).isTrue();
            assertThat(ofGateway.update(values.take())).isTrue();
        } finally {
            heartbeats.stop();
        }
    }
}
