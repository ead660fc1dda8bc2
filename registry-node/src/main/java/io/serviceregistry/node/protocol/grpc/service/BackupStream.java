package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.codec.file.BackupFile;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.net.listener.BlockingResponseStream;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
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
    private final BlockingResponseStream<BackupResponse> responses;
    private @Nullable ResponseHeader header;

    private BackupStream(ServerCallStreamObserver<BackupResponse> caller, Duration readTimeout) {
        this.caller = caller;
        this.readTimeout = readTimeout;
        this.responses = new BlockingResponseStream<>(caller, readTimeout);
    }

    /** Creates a backup stream for the call. Must be called from the gRPC service method, before it returns. */
    static BackupStream create(ServerCallStreamObserver<BackupResponse> caller) {
        return create(caller, READ_TIMEOUT);
    }

    static BackupStream create(ServerCallStreamObserver<BackupResponse> caller, Duration readTimeout) {
        return new BackupStream(caller, readTimeout);
    }

    /** Writes the whole backup and closes the call. Blocks for as long as the client takes to read it. */
    void write(CatalogView view, BackupMetadata origin, ResponseHeader from) {
        header = from;
        try {
            // Not closed on failure, so that a partial backup cannot be mistaken for a complete one.
            OutputStream parts = responses.chunks(CHUNK_BYTES, this::response);
            BackupFile.write(view, origin, parts);
            parts.flush();
            caller.onCompleted();
        } catch (BlockingResponseStream.NotReadingException e) {
            fail(new ApiException(
                    ErrorCode.OVERLOADED,
                    "the backup was cancelled: the client read nothing for " + readTimeout.toSeconds() + " s"));
        } catch (InterruptedIOException e) {
            fail(new NotServingException(NotServingException.Reason.STOPPING, "the node is stopping"));
        } catch (BlockingResponseStream.CancelledException e) {
            return; // the client cancelled, so no error is sent
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    /** Closes the call with an error status. */
    void fail(Throwable failure) {
        caller.onError(UnaryResponder.error(failure, CallKind.READ));
    }

    private BackupResponse response(ByteString content) {
        BackupResponse.Builder response = BackupResponse.newBuilder().setContent(content);
        if (header != null) {
            response.setHeader(header);
            header = null;
        }
        return response.build();
    }
}
