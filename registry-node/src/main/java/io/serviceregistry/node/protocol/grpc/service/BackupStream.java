package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.serviceregistry.node.api.error.BackupRejectedException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Streams one backup to a gRPC client. Runs on a dedicated thread, which blocks while the client is not reading. Buffers one chunk in
 * addition to gRPC's own buffer for the call.
 */
final class BackupStream {
    /** Maximum number of backup bytes in one response message. */
    static final int CHUNK_BYTES = 1 << 16;

    /**
     * How long to wait for a client that is not reading. Limited because a running backup keeps an old copy of the whole state in memory.
     */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    private final ServerCallStreamObserver<BackupResponse> caller;
    private final Duration readTimeout;
    private @Nullable ResponseHeader header;

    private boolean woken; // guarded by this

    private BackupStream(ServerCallStreamObserver<BackupResponse> caller, Duration readTimeout) {
        this.caller = caller;
        this.readTimeout = readTimeout;
    }

    /** Creates a backup stream for the call. Must be called from the gRPC service method, before it returns. */
    static BackupStream create(ServerCallStreamObserver<BackupResponse> caller) {
        return create(caller, READ_TIMEOUT);
    }

    static BackupStream create(ServerCallStreamObserver<BackupResponse> caller, Duration readTimeout) {
        BackupStream stream = new BackupStream(caller, readTimeout);
        caller.setOnReadyHandler(stream::wake);
        caller.setOnCancelHandler(stream::wake);
        return stream;
    }

    private synchronized void wake() {
        woken = true;
        notifyAll();
    }

    /** Writes the whole backup and closes the call. Blocks for as long as the client takes to read it. */
    void write(CatalogView view, BackupMetadata origin, ResponseHeader from) {
        header = from;
        try {
            // Not closed on failure, so that a partial backup cannot be mistaken for a complete one.
            OutputStream parts = new BufferedOutputStream(new ChunkOutputStream(), CHUNK_BYTES);
            BackupFile.write(view, origin, parts);
            parts.flush();
            caller.onCompleted();
        } catch (CallCancelledException e) {
            return; // the client cancelled, so no error is sent
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    /** Closes the call with an error status. */
    void fail(Throwable failure) {
        caller.onError(UnaryResponder.error(failure, CallKind.READ));
    }

    private synchronized void awaitReady() throws IOException {
        long left = readTimeout.toMillis();
        while (!caller.isReady()) {
            if (caller.isCancelled()) {
                throw new CallCancelledException();
            }
            if (left <= 0) {
                throw new BackupRejectedException(
                        "the backup was cancelled: the client read nothing for " + readTimeout.toSeconds() + " s");
            }
            long step = Math.min(left, 1_000);
            woken = false;
            try {
                wait(step);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NotServingException(NotServingException.Reason.STOPPING, "the node is stopping");
            }
            left -= woken ? 0 : step; // gRPC may deliver a notification late, when the call is no longer ready
        }
    }

    /** Thrown if the client has cancelled the backup call. */
    private static final class CallCancelledException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** Sends each chunk of the backup as one response message. */
    private final class ChunkOutputStream extends OutputStream {
        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int from = offset; from < offset + length; from += CHUNK_BYTES) {
                send(Arrays.copyOfRange(bytes, from, Math.min(from + CHUNK_BYTES, offset + length)));
            }
        }

        private void send(byte[] part) throws IOException {
            awaitReady();
            ByteString content = UnsafeByteOperations.unsafeWrap(part); // safe: the array is already a copy
            BackupResponse.Builder response = BackupResponse.newBuilder().setContent(content);
            if (header != null) {
                response.setHeader(header);
                header = null;
            }
            caller.onNext(response.build());
        }
    }
}
