package io.serviceregistry.node.rpc;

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
class EndingStreamsTest {
    private TestedDoor door;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open();
        door.server.serving(true);
    }

    @AfterEach
    void close() throws Exception {
        door.close();
    }

    @Test
    void whoFollowsTheHealthOfANodeHearsThatItStopsAndDoesNotHoldItUp() {
        Heard<HealthCheckResponse> heard = new Heard<>();
        HealthGrpc.newStub(door.channel).watch(HealthCheckRequest.getDefaultInstance(), heard);
        await().untilAsserted(() -> assertThat(heard.messages).hasSize(1));

        await().until(door.drained()::isDone);
        assertThat(Errors.info(heard.end.join()).getReason()).isEqualTo("STOPPING");
        assertThat(heard.messages)
                .extracting(HealthCheckResponse::getStatus)
                .containsExactly(ServingStatus.SERVING, ServingStatus.NOT_SERVING);
    }

    @Test
    void whoAsksForTheSchemaDoesNotHoldItUpEither() {
        Heard<ServerReflectionResponse> heard = new Heard<>();
        StreamObserver<ServerReflectionRequest> questions =
                ServerReflectionGrpc.newStub(door.channel).serverReflectionInfo(heard);
        questions.onNext(
                ServerReflectionRequest.newBuilder().setListServices("").build());
        await().untilAsserted(() -> assertThat(heard.messages).hasSize(1));

        await().until(door.drained()::isDone);
        assertThat(Errors.info(heard.end.join()).getReason()).isEqualTo("STOPPING");
    }

    /** Records the messages and the final error of a stream. */
    private static final class Heard<R> implements StreamObserver<R> {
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
