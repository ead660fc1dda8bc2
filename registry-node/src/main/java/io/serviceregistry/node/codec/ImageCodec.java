package io.serviceregistry.node.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.core.access.Access;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.model.Deed;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.Lease;
import io.serviceregistry.node.core.model.StatusOverride;
import io.serviceregistry.node.core.state.Agreement;
import io.serviceregistry.node.core.state.Client;
import io.serviceregistry.node.core.state.Hold;
import io.serviceregistry.node.core.state.Lapse;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.RememberedRequest;
import io.serviceregistry.node.core.state.ReplacedLease;
import io.serviceregistry.node.core.state.Service;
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
public final class ImageCodec {
    /** The format version that this node writes, and the newest that it reads. */
    public static final int FORMAT = 1;

    private static final int BUFFER_BYTES = 1 << 16;

    private ImageCodec() {}

    /** Writes a state image. Does not close the stream. */
    public static void write(StateImage image, String clusterId, OutputStream out) throws IOException {
        Writer writer = new Writer(CodedOutputStream.newInstance(out, BUFFER_BYTES));
        writer.write(SnapshotRecord.newBuilder().setHeader(RecordCodec.header(image, clusterId)));
        for (Service service : image.services().values()) {
            writer.write(SnapshotRecord.newBuilder().setService(RecordCodec.toProto(service)));
            for (Instance instance : service.instances().values()) {
                writer.write(SnapshotRecord.newBuilder().setInstance(RecordCodec.toProto(instance)));
            }
        }
        for (Lease lease : image.leases().values()) {
            writer.write(SnapshotRecord.newBuilder().setLease(RecordCodec.toProto(lease)));
        }
        for (StatusOverride override : image.overrides().values()) {
            writer.write(
                    override.scope().isWide()
                            ? SnapshotRecord.newBuilder().setWideOverride(RecordCodec.toWideProto(override))
                            : SnapshotRecord.newBuilder().setOverride(RecordCodec.toProto(override)));
        }
        for (Lapse lapse : image.lapses().values()) {
            writer.write(SnapshotRecord.newBuilder().setLapse(RecordCodec.toProto(lapse)));
        }
        for (Hold hold : image.holds().values()) {
            writer.write(SnapshotRecord.newBuilder().setHold(RecordCodec.toProto(hold)));
        }
        for (Client client : image.clients().values()) {
            writer.write(SnapshotRecord.newBuilder().setClient(RecordCodec.toProto(client)));
        }
        for (RememberedRequest request : image.requests().values()) {
            writer.write(SnapshotRecord.newBuilder().setRequest(RecordCodec.toProto(request)));
        }
        for (ReplacedLease lease : image.replacedLeases().values()) {
            writer.write(SnapshotRecord.newBuilder().setReplacedLease(RecordCodec.toProto(lease)));
        }
        if (!image.agreement().equals(Agreement.NONE)) {
            writer.write(SnapshotRecord.newBuilder().setAgreement(RecordCodec.toProto(image.agreement())));
        }
        if (!image.access().equals(Access.UNUSED)) {
            writer.write(SnapshotRecord.newBuilder().setAccess(AccessCodec.toProto(image.access())));
        }
        for (Grant grant : image.access().grants().values()) {
            writer.write(SnapshotRecord.newBuilder().setGrant(AccessCodec.toProto(grant)));
        }
        for (Deed deed : image.history().values()) {
            writer.write(SnapshotRecord.newBuilder().setDeed(AccessCodec.toProto(deed)));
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
    static RegistryState readState(InputStream in, String expectedClusterId) throws IOException {
        CodedInputStream coded = CodedInputStream.newInstance(in, BUFFER_BYTES);
        ImageReader reader = new ImageReader(expectedClusterId);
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
