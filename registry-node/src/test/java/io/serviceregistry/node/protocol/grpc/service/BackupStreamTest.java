package io.serviceregistry.node.protocol.grpc.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BackupStreamTest {
    private static final BackupMetadata ORIGIN = new BackupMetadata("test", "n1", "1.2.3", 0, List.of());

    private final RecordingServerCall<BackupResponse> caller = new RecordingServerCall<>();

    @Test
    void streamsTheBackupToAReadyClient() {
        write(Duration.ofSeconds(20));
        assertThat(caller.completed).isTrue();
        assertThat(caller.error).isNull();
        assertThat(caller.responses).hasSize(1);
        assertThat(caller.responses.get(0).hasHeader()).isTrue();
    }

    @Test
    void timesOutIfTheClientDoesNotRead() {
        caller.ready = false;
        write(Duration.ofSeconds(1));
        assertThat(caller.responses).isEmpty();
        assertThat(caller.completed).isFalse();
        assertThat(Status.fromThrowable(caller.error).getDescription())
                .contains("the backup was cancelled: the client read nothing for 1 s");
    }

    @Test
    void waitsForASlowClient() {
        caller.ready = false;
        BackupStream stream = BackupStream.create(caller, Duration.ofSeconds(20));
        Thread reader = new Thread(() -> {
            caller.ready = true;
            caller.onReady.run();
        });
        reader.start();
        stream.write(view(), ORIGIN, ResponseHeader.getDefaultInstance());
        assertThat(caller.completed).isTrue();
    }

    @Test
    void lateReadyNotificationsDoNotShortenTheTimeout() throws InterruptedException {
        caller.ready = false;
        BackupStream stream = BackupStream.create(caller, Duration.ofSeconds(20));
        Thread writer = new Thread(() -> stream.write(view(), ORIGIN, ResponseHeader.getDefaultInstance()));
        writer.start();

        for (int i = 0; i < 30; i++) {
            await().pollInterval(Duration.ofMillis(2)).until(() -> writer.getState() == Thread.State.TIMED_WAITING);
            caller.onReady.run();
        }
        caller.ready = true;
        caller.onReady.run();
        writer.join();

        assertThat(caller.completed).isTrue();
    }

    @Test
    void sendsNothingIfTheClientCancelled() {
        caller.ready = false;
        caller.cancelled = true;
        write(Duration.ofSeconds(20));
        assertThat(caller.responses).isEmpty();
        assertThat(caller.completed).isFalse();
        assertThat(caller.error).isNull();
    }

    private void write(Duration readTimeout) {
        BackupStream.create(caller, readTimeout).write(view(), ORIGIN, ResponseHeader.getDefaultInstance());
    }

    private static CatalogView view() {
        return new CatalogView(StateImage.empty());
    }
}
