package io.serviceregistry.node.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.federation.AdoptedNamespace;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.LockHeaderRecord;
import io.serviceregistry.proto.log.v1.SnapshotEnd;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.function.Function;

/**
 * Encodes and decodes the replicated state as a stream of length-prefixed records, in the canonical order defined in snapshot.proto. Equal
 * states give equal bytes on every machine.
 *
 * <p>The only integrity checks in the stream are the state digest and the record count; {@code SnapshotFile} adds a checksum. Thread-safe.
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
        writer.write(next().setHeader(KernelCodec.header(image, clusterId)));
        for (Service service : image.services().values()) {
            writer.write(next().setService(CatalogRecordCodec.toProto(service)));
            writer.writeAll(service.instances(), row -> next().setInstance(CatalogRecordCodec.toProto(row)));
        }
        writer.writeAll(image.leases(), row -> next().setLease(LeaseCodec.toProto(row)));
        writer.writeAll(
                image.overrides(),
                row -> row.scope().isWide()
                        ? next().setWideOverride(CatalogRecordCodec.toWideProto(row))
                        : next().setOverride(CatalogRecordCodec.toProto(row)));
        writer.writeAll(image.expiries(), row -> next().setLapse(CatalogRecordCodec.toProto(row)));
        writer.writeAll(image.preserved(), row -> next().setHold(CatalogRecordCodec.toProto(row)));
        writer.writeAll(image.clients(), row -> next().setClient(KernelCodec.toProto(row)));
        for (DeduplicationSession client : image.clients().values()) {
            writer.writeAll(client.outcomes(), row -> next().setRequest(KernelCodec.toProto(row)));
        }
        writer.writeAll(image.replacedLeases(), row -> next().setReplacedLease(LeaseCodec.toProto(row)));
        if (!image.comparison().equals(DigestComparison.NONE)) {
            writer.write(next().setAgreement(ClusterCodec.toProto(image.comparison())));
        }
        if (!image.access().equals(AccessPolicy.INITIAL)) {
            writer.write(next().setAccess(AccessCodec.toProto(image.access())));
        }
        writer.writeAll(image.access().grants(), row -> next().setGrant(AccessCodec.toProto(row)));
        writer.writeAll(image.history(), row -> next().setDeed(CatalogRecordCodec.toProto(row)));
        writeLocks(image.locks(), writer);
        writeKeys(image.keys(), writer);
        writer.writeAll(image.federation().byName(), row -> next().setRemote(FederationCodec.toProto(row)));
        for (AdoptedNamespace adopted : image.federation().adopted().values()) {
            writer.write(next().setAdoptedNamespace(FederationCodec.toProto(adopted)));
        }
        if (!image.locks().fence().equals(LockFence.NONE)) {
            writer.write(next().setLockFence(LockCodec.toProto(image.locks().fence())));
        }
        writer.writeAll(image.weightOverrides(), row -> next().setWeightOverride(WeightOverrideCodec.toProto(row)));
        writer.writeAll(image.quotas().quotas(), row -> next().setQuota(QuotaCodec.toProto(row)));
        writer.end();
    }

    private static void writeLocks(LockImage locks, Writer writer) throws IOException {
        if (locks.revision() != 0) {
            writer.write(next().setLockHeader(LockHeaderRecord.newBuilder().setRevision(locks.revision())));
        }
        writer.writeAll(locks.sessions(), row -> next().setSession(LockCodec.toProto(row)));
        writer.writeAll(locks.claims(), row -> next().setLockClaim(LockCodec.toProto(row)));
    }

    private static void writeKeys(KeyValueImage keys, Writer writer) throws IOException {
        if (!keys.scalars().equals(KeyValueImage.Scalars.INITIAL)) {
            writer.write(next().setKeyValueHeader(KeyValueCodec.toProto(keys.scalars())));
        }
        writer.writeAll(keys.entries(), row -> next().setKeyValue(KeyValueCodec.toProto(row)));
        writer.writeAll(keys.tombstones(), row -> next().setTombstone(KeyValueCodec.toProto(row)));
        writer.writeAll(keys.prefixTombstones(), row -> next().setPrefixTombstone(KeyValueCodec.toProto(row)));
        writer.writeAll(keys.lockDelays(), row -> next().setLockDelay(KeyValueCodec.toProto(row)));
    }

    private static SnapshotRecord.Builder next() {
        return SnapshotRecord.newBuilder();
    }

    /**
     * Reads a state image, consuming the whole stream.
     *
     * @throws CorruptSnapshotException if the stream is not a complete image of the given cluster's state
     * @throws IOException if reading from the stream fails
     */
    public static StateImage read(InputStream in, String expectedClusterId) throws IOException {
        return readState(in, expectedClusterId, StateImage.empty()).image();
    }

    /**
     * Like {@link #read}, but returns a state machine that continues from the image.
     *
     * @param replaced a state that stays in use meanwhile. The result shares equal data with it, so that the heap need not hold it twice
     */
    public static RegistryState readState(InputStream in, String expectedClusterId, StateImage replaced)
            throws IOException {
        CodedInputStream coded = CodedInputStream.newInstance(in, BUFFER_BYTES);
        StateImageReader reader = new StateImageReader(expectedClusterId, replaced);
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

        <V> void writeAll(Map<?, V> table, Function<V, SnapshotRecord.Builder> encoder) throws IOException {
            for (V row : table.values()) {
                write(encoder.apply(row));
            }
        }

        void end() throws IOException {
            write(next().setEnd(SnapshotEnd.newBuilder().setRecords(records)));
            out.flush();
        }
    }
}
