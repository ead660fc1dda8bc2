package io.serviceregistry.node.net.listener;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.Function;

/** Lets one dedicated thread send the responses of a gRPC call as fast as the caller reads them. */
public final class BlockingResponseStream<R> {
    /** Thrown if the caller has cancelled the call. */
    public static final class CancelledException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** Thrown if the caller has read nothing for the whole timeout. */
    public static final class NotReadingException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private final ServerCallStreamObserver<R> caller;
    private final Duration readTimeout;
    private boolean woken; // guarded by this

    /** Must be called from the gRPC service method, before it returns. */
    public BlockingResponseStream(ServerCallStreamObserver<R> caller, Duration readTimeout) {
        this.caller = caller;
        this.readTimeout = readTimeout;
        caller.setOnReadyHandler(this::wake);
        caller.setOnCancelHandler(this::wake);
    }

    /** Waits until the transport has room, and sends a response. Throws {@link InterruptedIOException} if the thread is interrupted. */
    public void send(R response) throws IOException {
        awaitReady();
        caller.onNext(response);
    }

    /** Returns a stream that sends its bytes in responses of at most {@code chunkBytes}. It must be flushed. */
    public OutputStream chunks(int chunkBytes, Function<ByteString, R> toResponse) {
        OutputStream unbuffered = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int from = offset; from < offset + length; from += chunkBytes) {
                    send(toResponse.apply(
                            ByteString.copyFrom(bytes, from, Math.min(chunkBytes, offset + length - from))));
                }
            }
        };
        return new BufferedOutputStream(unbuffered, chunkBytes);
    }

    private synchronized void wake() {
        woken = true;
        notifyAll();
    }

    private synchronized void awaitReady() throws IOException {
        long left = readTimeout.toMillis();
        while (!caller.isReady()) {
            if (caller.isCancelled()) {
                throw new CancelledException();
            }
            if (left <= 0) {
                throw new NotReadingException();
            }
            long step = Math.min(left, 1_000);
            woken = false;
            try {
                wait(step);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
            left -= woken ? 0 : step; // gRPC may deliver a notification late, when the call is no longer ready
        }
    }
}
