package io.serviceregistry.node.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.catalog.HistoryRecord;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.PreservedService;
import io.serviceregistry.node.core.catalog.state.RecentExpiry;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.kernel.ClientSession;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.SnapshotEnd;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Encodes and decodes the replicated state as a stream of length-prefixed records, in the canonical order defined in snapshot.proto. Equal
 * states give equal bytes on every machine.
 *
 * <p>The only integrity checks in the stream are the state digest and the record count; {@link SnapshotFile} adds a checksum. Thread-safe.
 * A state image is immutable, so the registry keeps applying commands while it is written.
 */
public final class StateImageCodec {
    /** The format version that this node writes, and the newest that it reads. */
    public static final int FORMAT = 1;

    private static final int BUFFER_BYTES = 1 << 16;

    private StateImageCodec() {}

    /** Writes a state image. Does not close the stream. */
    public static void write(StateImage image, String clusterId, OutputStream out) throws IOException {
        Writer writer = new Writer(CodedOutputStream.newInstance(out, BUFFER_BYTES));
        writer.write(SnapshotRecord.newBuilder().setHeader(SnapshotRecordCodec.header(image, clusterId)));
        for (Service service : image.services().values()) {
            writer.write(SnapshotRecord.newBuilder().setService(SnapshotRecordCodec.toProto(service)));
            for (Instance instance : service.instances().values()) {
                writer.write(SnapshotRecord.newBuilder().setInstance(SnapshotRecordCodec.toProto(instance)));
            }
        }
        for (Lease lease : image.leases().values()) {
            writer.write(SnapshotRecord.newBuilder().setLease(SnapshotRecordCodec.toProto(lease)));
        }
        for (StatusOverride override : image.overrides().values()) {
            writer.write(
                    override.scope().isWide()
                            ? SnapshotRecord.newBuilder().setWideOverride(SnapshotRecordCodec.toWideProto(override))
                            : SnapshotRecord.newBuilder().setOverride(SnapshotRecordCodec.toProto(override)));
        }
        for (RecentExpiry expiry : image.expiries().values()) {
            writer.write(SnapshotRecord.newBuilder().setLapse(SnapshotRecordCodec.toProto(expiry)));
        }
        for (PreservedService preserved : image.preserved().values()) {
            writer.write(SnapshotRecord.newBuilder().setHold(SnapshotRecordCodec.toProto(preserved)));
        }
        for (ClientSession client : image.clients().values()) {
            writer.write(SnapshotRecord.newBuilder().setClient(SnapshotRecordCodec.toProto(client)));
        }
        for (CompletedRequest request : image.requests().values()) {
            writer.write(SnapshotRecord.newBuilder().setRequest(SnapshotRecordCodec.toProto(request)));
        }
        for (ReplacedLease lease : image.replacedLeases().values()) {
            writer.write(SnapshotRecord.newBuilder().setReplacedLease(SnapshotRecordCodec.toProto(lease)));
        }
        if (!image.comparison().equals(DigestComparison.NONE)) {
            writer.write(SnapshotRecord.newBuilder().setAgreement(SnapshotRecordCodec.toProto(image.comparison())));
        }
        if (!image.access().equals(AccessPolicy.INITIAL)) {
            writer.write(SnapshotRecord.newBuilder().setAccess(AccessCodec.toProto(image.access())));
        }
        for (Grant grant : image.access().grants().values()) {
            writer.write(SnapshotRecord.newBuilder().setGrant(AccessCodec.toProto(grant)));
        }
        for (HistoryRecord entry : image.history().values()) {
            writer.write(SnapshotRecord.newBuilder().setDeed(AccessCodec.toProto(entry)));
        }
        writer.end();
    }

    /**
     * Reads a state image, consuming the whole stream.
     *
     * @throws CorruptSnapshotException if the stream is not a complete image of the given cluster's state
     * @throws IOException if reading from the stream fails
     */
    public static StateImage read(InputStream in, String expectedClusterId) throws IOException {
        return readState(in, expectedClusterId).image();
    }

    /** Like {@link #read}, but returns a state machine that continues from the image. */
    public static RegistryState readState(InputStream in, String expectedClusterId) throws IOException {
        CodedInputStream coded = CodedInputStream.newInstance(in, BUFFER_BYTES);
        StateImageReader reader = new StateImageReader(expectedClusterId);
        try {
            while (!reader.hasEnded()) {
                coded.resetSizeCounter(); // the size limit applies per message, not to the stream
                reader.accept(coded.readMessage(SnapshotRecord.parser(), ExtensionRegistryLite.getEmptyRegistry()));
            }
            if (!coded.isAtEnd()) {
                throw new CorruptLogException("bytes follow the last record");
            }
            return reader.state();
        } catch (InvalidProtocolBufferException | CorruptLogException e) {
            throw new CorruptSnapshotException("record " + reader.records() + ": " + e.getMessage(), e);
        }
    }

    /** Writes snapshot records, and counts them for the end record. */
    private static final class Writer {
        private final CodedOutputStream out;
        private long records;

        Writer(CodedOutputStream out) {
            this.out = out;
        }

        void write(SnapshotRecord.Builder proto) throws IOException {
            out.writeMessageNoTag(proto.build());
            records++;
        }

        void end() throws IOException {
            write(SnapshotRecord.newBuilder().setEnd(SnapshotEnd.newBuilder().setRecords(records)));
            out.flush();
        }
    }
}
