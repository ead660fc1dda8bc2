package io.serviceregistry.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.serviceregistry.node.codec.BackupFile;
import io.serviceregistry.node.codec.BackupOrigin;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.service.BackupRefusedException;
import io.serviceregistry.node.service.NotServingException;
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
    static final int PART_BYTES = 1 << 16;

    /**
     * How long to wait for a client that is not reading. Limited because a running backup keeps an old copy of the whole state in memory.
     */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ServerCallStreamObserver<BackupResponse> caller;
    private final Duration patience;
    private @Nullable ResponseHeader header;

    private BackupStream(ServerCallStreamObserver<BackupResponse> caller, Duration patience) {
        this.caller = caller;
        this.patience = patience;
    }

    /** Creates a backup stream for the call. Must be called from the gRPC service method, before it returns. */
    static BackupStream to(ServerCallStreamObserver<BackupResponse> caller) {
        return to(caller, PATIENCE);
    }

    static BackupStream to(ServerCallStreamObserver<BackupResponse> caller, Duration patience) {
        BackupStream stream = new BackupStream(caller, patience);
        caller.setOnReadyHandler(stream::wake);
        caller.setOnCancelHandler(stream::wake);
        return stream;
    }

    private synchronized void wake() {
        notifyAll();
    }

    /** Writes the whole backup and closes the call. Blocks for as long as the client takes to read it. */
    void write(CatalogView view, BackupOrigin origin, ResponseHeader from) {
        header = from;
        try {
            // Not closed on failure, so that a partial backup cannot be mistaken for a complete one.
            OutputStream parts = new BufferedOutputStream(new Parts(), PART_BYTES);
            BackupFile.write(view, origin, parts);
            parts.flush();
            caller.onCompleted();
        } catch (GoneException e) {
            return; // the client cancelled, so no error is sent
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    /** Closes the call with an error status. */
    void fail(Throwable failure) {
        caller.onError(UnaryCall.error(failure, Kind.READ));
    }

    private synchronized void awaitReady() throws IOException {
        long left = patience.toMillis();
        while (!caller.isReady()) {
            if (caller.isCancelled()) {
                throw new GoneException();
            }
            if (left <= 0) {
                throw new BackupRefusedException(
                        "the backup was cancelled: the client read nothing for " + patience.toSeconds() + " s");
            }
            long step = Math.min(left, 1_000);
            try {
                wait(step);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NotServingException(NotServingException.Reason.STOPPING, "the node is stopping");
            }
            left -= step; // an early wakeup shortens the timeout, but usually means that the call is ready
        }
    }

    /** Thrown if the client has cancelled the backup call. */
    private static final class GoneException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** Sends each chunk of the backup as one response message. */
    private final class Parts extends OutputStream {
        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int from = offset; from < offset + length; from += PART_BYTES) {
                send(Arrays.copyOfRange(bytes, from, Math.min(from + PART_BYTES, offset + length)));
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
