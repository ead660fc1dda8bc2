package io.serviceregistry.client.internal.backup;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.internal.call.FailureDiagnosis;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.TransportErrorFormatter;
import io.serviceregistry.client.internal.channel.NodeChannelPool;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.ReadOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Downloads a backup to a file, trying each node in turn until one delivers it intact. Blocking and not thread-safe. */
public final class BackupDownloader {
    private final NodeChannelPool channels;
    private final NodeSelector selector;
    private final LongSupplier nowNanos;
    private final Duration idleTimeout;

    /** Creates a downloader that abandons a node if it sends nothing for {@code idleTimeout}. */
    public BackupDownloader(
            NodeChannelPool channels, NodeSelector selector, LongSupplier nowNanos, Duration idleTimeout) {
        this.idleTimeout = idleTimeout;
        this.channels = channels;
        this.selector = selector;
        this.nowNanos = nowNanos;
    }

    /**
     * Downloads and verifies a backup.
     *
     * @throws RegistryException with the last node's error, if no node delivers a backup
     * @throws IOException if the file cannot be written
     */
    public BackupSummary downloadTo(Path file, ReadOptions read, BackupProgress progress) throws IOException {
        Set<String> tried = new HashSet<>();
        while (true) {
            String node = selector.pickForReading(tried, nowNanos.getAsLong());
            tried.add(node);
            try {
                fetch(node, file, read, progress);
                BackupSummary summary = BackupFileVerifier.verify(file);
                selector.markHealthy(node);
                return summary;
            } catch (StatusRuntimeException e) {
                AttemptFailure attempt = new AttemptFailure(e.getStatus(), e.getTrailers(), true);
                RegistryException failure =
                        GrpcExceptionMapper.toException(attempt, CallRetrySafety.READ, "Backup at " + node);
                if (FailureDiagnosis.isNotARegistryNode(attempt)) {
                    selector.markWrongAddress(node);
                } else {
                    selector.markFailed(node, nowNanos.getAsLong());
                }
                if (!failure.isRetrySafe() || tried.size() >= selector.ring().size()) {
                    throw failure;
                }
            } catch (TimeoutException e) {
                selector.markFailed(node, nowNanos.getAsLong());
                if (tried.size() >= selector.ring().size()) {
                    throw new UnavailableException(
                            "Backup at " + node + ": " + TransportErrorFormatter.timeout(idleTimeout.toNanos()),
                            new ErrorDetails(ErrorReason.DEADLINE_PASSED, Outcome.NOT_APPLIED, true, Map.of()),
                            null);
                }
            } catch (BackupDamagedException e) {
                if (tried.size() >= selector.ring().size()) {
                    throw e;
                }
            }
        }
    }

    private Channel channelTo(String node) {
        Channel channel;
        try {
            channel = channels.channelTo(node);
        } catch (IllegalArgumentException e) {
            throw Status.UNAVAILABLE
                    .withDescription("no connection: " + e.getMessage())
                    .withCause(e)
                    .asRuntimeException();
        }
        if (channel == null) {
            throw new IllegalStateException("the client is closed");
        }
        return channel;
    }

    private void fetch(String node, Path file, ReadOptions read, BackupProgress progress)
            throws IOException, TimeoutException {
        Channel channel = channelTo(node);
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
                BackupChunkReader chunks = new BackupChunkReader(channel, read)) {
            long written = 0;
            BackupResponse chunk;
            while ((chunk = chunks.next(idleTimeout)) != null) {
                ByteBuffer content = chunk.getContent().asReadOnlyByteBuffer();
                written += content.remaining();
                while (content.hasRemaining()) {
                    out.write(content);
                }
                progress.written(node, written);
            }
            out.force(true);
        }
    }
}
