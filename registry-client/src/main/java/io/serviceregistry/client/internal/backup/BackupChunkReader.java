package io.serviceregistry.client.internal.backup;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.ReadOptions;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads the stream of a Backup call, and cancels it when closed. Requests one chunk at a time, so a slow disk applies backpressure. */
final class BackupChunkReader implements AutoCloseable {
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>(); // at most one chunk and the final status
    private final ClientCall<BackupRequest, BackupResponse> call;

    BackupChunkReader(Channel channel, ReadOptions read) {
        // The listener never blocks, so it runs on the transport's thread.
        call = channel.newCall(AdminServiceGrpc.getBackupMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(BackupResponse chunk) {
                        events.add(chunk);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        events.add(status.asRuntimeException(trailers));
                    }
                },
                new Metadata());
        call.sendMessage(BackupRequest.newBuilder().setRead(read).build());
        call.halfClose();
    }

    /** Returns the next chunk, or null at the end of the stream. Throws {@link StatusRuntimeException} if the call fails. */
    @Nullable
    BackupResponse next(Duration timeout) throws TimeoutException {
        call.request(1);
        Object event;
        try {
            event = events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
        }
        if (event == null) {
            throw new TimeoutException();
        }
        if (event instanceof StatusRuntimeException end && !end.getStatus().isOk()) {
            throw end;
        }
        return event instanceof BackupResponse chunk ? chunk : null;
    }

    @Override
    public void close() {
        call.cancel("the download has ended", null);
    }
}
