package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.backup.BackupProgress;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.BackupResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a backup download from a node that sends one chunk at most, and then stalls. */
class BackupDownloadIntegrationTest {
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

    @TempDir
    private Path folder;

    private Server node;

    @BeforeEach
    void startNode() throws IOException {
        node = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminServiceGrpc.AdminServiceImplBase() {
                    @Override
                    public void backup(BackupRequest request, StreamObserver<BackupResponse> chunks) {
                        ((ServerCallStreamObserver<BackupResponse>) chunks)
                                .setOnCancelHandler(() -> cancelled.complete(null));
                        chunks.onNext(BackupResponse.newBuilder()
                                .setContent(ByteString.copyFromUtf8("start"))
                                .build());
                    }
                })
                .build()
                .start();
    }

    @AfterEach
    void stopNode() {
        node.shutdownNow();
    }

    @Test
    void abandonsAStalledNode() throws IOException {
        Path file = Files.createFile(folder.resolve("backup"));
        try (RegistryClient client = client(Duration.ofMillis(300))) {
            assertThatThrownBy(() -> AdminCalls.of(client).backup(file, ReadOptions.local(), BackupProgress.NONE))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageEndingWith("no response within 300 ms");
        }
    }

    @Test
    void cancelsTheStreamIfTheDownloadFailsLocally() throws IOException {
        Path file = Files.createFile(folder.resolve("backup"));
        try (RegistryClient client = client(Duration.ofMinutes(1))) {
            assertThatThrownBy(() -> AdminCalls.of(client).backup(file, ReadOptions.local(), (address, bytes) -> {
                        throw new UncheckedIOException(new IOException("disk is full"));
                    }))
                    .hasMessageContaining("disk is full");
            assertThat(cancelled).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    private RegistryClient client(Duration deadline) {
        return RegistryClient.builder()
                .addresses("127.0.0.1:" + node.getPort())
                .learnMembers(false)
                .callDeadline(deadline)
                .build();
    }
}
