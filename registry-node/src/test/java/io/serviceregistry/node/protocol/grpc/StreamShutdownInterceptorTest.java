package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that health and reflection streams are closed when the node stops. */
class StreamShutdownInterceptorTest {
    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
        fixture.server.setServing(true);
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void aHealthWatchIsNotifiedAndDoesNotDelayShutdown() {
        RecordingObserver<HealthCheckResponse> observer = new RecordingObserver<>();
        HealthGrpc.newStub(fixture.channel).watch(HealthCheckRequest.getDefaultInstance(), observer);
        await().untilAsserted(() -> assertThat(observer.messages).hasSize(1));

        await().until(fixture.drainAsync()::isDone);
        assertThat(GrpcErrorDetails.info(observer.end.join()).getReason()).isEqualTo("STOPPING");
        assertThat(observer.messages)
                .extracting(HealthCheckResponse::getStatus)
                .containsExactly(ServingStatus.SERVING, ServingStatus.NOT_SERVING);
    }

    @Test
    void aReflectionStreamDoesNotDelayShutdown() {
        RecordingObserver<ServerReflectionResponse> observer = new RecordingObserver<>();
        StreamObserver<ServerReflectionRequest> requests =
                ServerReflectionGrpc.newStub(fixture.channel).serverReflectionInfo(observer);
        requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        await().untilAsserted(() -> assertThat(observer.messages).hasSize(1));

        await().until(fixture.drainAsync()::isDone);
        assertThat(GrpcErrorDetails.info(observer.end.join()).getReason()).isEqualTo("STOPPING");
    }

    /** Records the messages and the final error of a stream. */
    private static final class RecordingObserver<R> implements StreamObserver<R> {
        private final List<R> messages = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Throwable> end = new CompletableFuture<>();

        @Override
        public void onNext(R message) {
            messages.add(message);
        }

        @Override
        public void onError(Throwable thrown) {
            end.complete(thrown);
        }

        @Override
        public void onCompleted() {
            end.complete(new IllegalStateException("ended without a reason"));
        }
    }
}
