package io.serviceregistry.node.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import io.serviceregistry.proto.log.v1.SnapshotRecord.RecordCase;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class StateImageCodecTest {
    private static final String CLUSTER = "cluster-1";

    @Test
    void generatedImagesReadBackEqual() throws IOException {
        for (long seed : CodecTestSeeds.some(500)) {
            StateImage image = SampleStateImages.generated(new RandomValues(seed));
            byte[] bytes = bytes(image);
            StateImage read = read(bytes);
            assertThat(read).as("seed %s", seed).isEqualTo(image);
            assertThat(bytes(read)).as("seed %s", seed).isEqualTo(bytes);
        }
    }

    @Test
    void sharesUnchangedDataWithTheStateThatItReplaces() throws IOException {
        byte[] bytes = bytes(SampleStateImages.withEverything());
        StateImage replaced = read(bytes);
        StateImage read = StateImageCodec.readState(new ByteArrayInputStream(bytes), CLUSTER, replaced)
                .image();

        assertThat(read).isEqualTo(replaced);
        assertThat(storedValues(read))
                .hasSizeGreaterThan(10)
                .zipSatisfy(
                        storedValues(replaced),
                        (value, earlier) -> assertThat(value).isSameAs(earlier));
    }

    @Test
    void theReplacedStateDoesNotAffectTheResult() throws IOException {
        for (long seed : CodecTestSeeds.some(50)) {
            StateImage image = SampleStateImages.generated(new RandomValues(seed));
            StateImage replaced = SampleStateImages.generated(new RandomValues(seed + 1));
            assertThat(StateImageCodec.readState(new ByteArrayInputStream(bytes(image)), CLUSTER, replaced)
                            .image())
                    .as("seed %s", seed)
                    .isEqualTo(image);
        }
    }

    private static List<Object> storedValues(StateImage image) {
        List<Object> values = new ArrayList<>();
        image.services()
                .values()
                .forEach(service -> service.instances()
                        .values()
                        .forEach(each -> values.add(each.spec().key())));
        values.addAll(image.overrides().values());
        values.addAll(image.requests());
        values.addAll(image.replacedLeases().values());
        values.addAll(image.history().values());
        values.addAll(image.locks().claims().values());
        values.addAll(image.keys().entries().values());
        return values;
    }

    @Test
    void recomputesDerivedFields() throws IOException {
        StateImage image = SampleStateImages.withEverything();
        StateImage read = read(bytes(image));
        assertThat(read.instances()).isEqualTo(image.instances()).isEqualTo(10);
        assertThat(read.digest()).isEqualTo(image.digest()).isNotZero();
        assertThat(read.services().firstEntry().getValue().lapsed()).isEqualTo(1);
    }

    @Test
    void encodingIsIndependentOfInsertionOrder() throws IOException {
        for (long seed : CodecTestSeeds.some(50)) {
            StateImage image = SampleStateImages.generated(new RandomValues(seed));
            SplittableRandom random = new SplittableRandom(seed);
            StateImage other = new StateImage(
                    image.scalars(),
                    reinserted(image.services(), random),
                    image.instances(),
                    image.hosts(),
                    PersistentIdMap.from(image.leases()),
                    reinserted(image.replacedLeases(), random),
                    reinserted(image.overrides(), random),
                    reinserted(image.weightOverrides(), random),
                    reinserted(image.expiries(), random),
                    reinserted(image.preserved(), random),
                    reinserted(image.clients(), random),
                    image.comparison(),
                    image.access(),
                    image.history(),
                    new LockImage(
                            image.locks().revision(),
                            reinserted(image.locks().sessions(), random),
                            reinserted(image.locks().claims(), random),
                            image.locks().fence()),
                    KeyValueImage.of(
                            image.keys().scalars(),
                            reinserted(image.keys().entries(), random),
                            reinserted(image.keys().tombstones(), random),
                            reinserted(image.keys().prefixTombstones(), random),
                            reinserted(image.keys().lockDelays(), random)),
                    FederationImage.of(reinserted(image.federation().byName(), random)),
                    QuotaImage.of(reinserted(image.quotas().quotas(), random)),
                    image.digest());
            assertThat(bytes(other)).as("seed %s", seed).isEqualTo(bytes(image));
        }
    }

    @Test
    void internsKeys() throws IOException {
        StateImage read = read(bytes(SampleStateImages.small()));
        Service service = read.services().firstEntry().getValue();
        assertThat(read.leases().values())
                .allSatisfy(lease -> assertThat(InstanceKey.ownerOf(lease))
                        .isSameAs(service.instances().values().get(0).key()));
    }

    @Test
    void internsEqualMetadata() throws IOException {
        StateImage read = read(bytes(SampleStateImages.withEverything()));
        Service service = read.services().firstEntry().getValue();
        Instance first = service.instances().values().get(0);
        assertThat(service.instances().values())
                .hasSizeGreaterThan(1)
                .allSatisfy(instance -> assertThat(instance.spec().metadata())
                        .isSameAs(first.spec().metadata()));
    }

    @Test
    void doesNotReportAnIoErrorAsCorruption() {
        InputStream broken = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("Input/output error");
            }
        };
        assertThatThrownBy(() -> StateImageCodec.read(broken, CLUSTER))
                .isExactlyInstanceOf(IOException.class)
                .hasMessage("Input/output error");
    }

    @Nested
    class DecodingRejects {
        @Test
        void aTruncatedStream() throws IOException {
            byte[] bytes = bytes(SampleStateImages.small());
            for (int length = 0; length < bytes.length; length++) {
                byte[] prefix = Arrays.copyOf(bytes, length);
                assertThatThrownBy(() -> StateImageCodecTest.read(prefix)).isInstanceOf(CorruptSnapshotException.class);
            }
        }

        @Test
        void anyRecordLeftOut() throws IOException {
            int count = records(SampleStateImages.withEverything()).size();
            for (int i = 0; i < count; i++) {
                int index = i;
                assertRejected(without(index), "record ");
            }
        }

        @Test
        void anyRecordTwice() throws IOException {
            int count = records(SampleStateImages.withEverything()).size();
            for (int i = 0; i < count; i++) {
                int index = i;
                assertRejected(
                        records -> {
                            records.add(index, records.get(index));
                            return records;
                        },
                        "record ");
            }
        }

        @Test
        void anyTwoRecordsSwapped() throws IOException {
            int count = records(SampleStateImages.withEverything()).size();
            for (int i = 1; i < count; i++) {
                int index = i;
                assertRejected(
                        records -> {
                            Collections.swap(records, index - 1, index);
                            return records;
                        },
                        "record ");
            }
        }

        @Test
        void aServiceWithoutInstances() throws IOException {
            assertRejected(
                    records -> {
                        records.removeIf(SnapshotRecord::hasInstance);
                        return records;
                    },
                    "service default/payments has no instance");
        }

        @Test
        void anInstanceOfAnotherService() throws IOException {
            assertRejected(
                    changing(
                            RecordCase.SERVICE,
                            builder -> builder.getServiceBuilder().setService("orders")),
                    "record 2: InstanceRecord: service: default/payments (expected: default/orders)");
        }

        @Test
        void aWrongRecordCount() throws IOException {
            assertRejected(
                    changing(RecordCase.END, builder -> builder.getEndBuilder().setRecords(3)),
                    "SnapshotEnd: records: 3 (expected: ");
        }

        @Test
        void aChangedValue() throws IOException {
            assertRejected(
                    changing(
                            RecordCase.LEASE,
                            builder -> builder.getLeaseBuilder().setRenewals(77)),
                    "SnapshotHeader: digest: ");
        }

        @Test
        void anotherFormat() throws IOException {
            assertRejected(
                    changing(
                            RecordCase.HEADER,
                            builder -> builder.getHeaderBuilder().setFormat(2)),
                    "record 0: SnapshotHeader: format: 2 (expected: 1");
        }

        @Test
        void unknownNumbers() throws IOException {
            assertRejected(
                    changing(
                            RecordCase.INSTANCE,
                            builder -> builder.getInstanceBuilder().setReason(99)),
                    "InstanceRecord: reason: 99");
            assertRejected(
                    changing(
                            RecordCase.REQUEST,
                            builder -> builder.getRequestBuilder()
                                    .getOutcomeBuilder()
                                    .getRejectedBuilder()
                                    .setReason(11)),
                    "Rejected: reason: 11 (expected: a known one)");
        }

        private static UnaryOperator<List<SnapshotRecord>> without(int index) {
            return records -> {
                records.remove(index);
                return records;
            };
        }

        private static UnaryOperator<List<SnapshotRecord>> changing(
                RecordCase kind, Consumer<SnapshotRecord.Builder> change) {
            return records -> {
                for (int i = 0; i < records.size(); i++) {
                    if (records.get(i).getRecordCase() == kind) {
                        SnapshotRecord.Builder builder = records.get(i).toBuilder();
                        change.accept(builder);
                        records.set(i, builder.build());
                        return records;
                    }
                }
                throw new IllegalArgumentException("kind: " + kind + " (expected: one of the image's)");
            };
        }

        private static void assertRejected(UnaryOperator<List<SnapshotRecord>> change, String message)
                throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (SnapshotRecord record : change.apply(records(SampleStateImages.withEverything()))) {
                record.writeDelimitedTo(bytes);
            }
            assertThatThrownBy(() -> StateImageCodecTest.read(bytes.toByteArray()))
                    .isInstanceOf(CorruptSnapshotException.class)
                    .hasMessageContaining(message);
        }
    }

    private static <K extends Comparable<? super K>, V> TreePMap<K, V> reinserted(
            TreePMap<K, V> map, SplittableRandom random) {
        List<Map.Entry<K, V>> entries = new ArrayList<>(map.entrySet());
        for (int i = entries.size() - 1; i > 0; i--) {
            Collections.swap(entries, i, random.nextInt(i + 1));
        }
        TreePMap<K, V> reinserted = TreePMap.empty();
        for (Map.Entry<K, V> entry : entries) {
            reinserted = reinserted.plus(entry.getKey(), entry.getValue());
        }
        return reinserted;
    }

    private static List<SnapshotRecord> records(StateImage image) throws IOException {
        List<SnapshotRecord> records = new ArrayList<>();
        InputStream in = new ByteArrayInputStream(bytes(image));
        for (SnapshotRecord record = SnapshotRecord.parseDelimitedFrom(in);
                record != null;
                record = SnapshotRecord.parseDelimitedFrom(in)) {
            records.add(record);
        }
        return records;
    }

    private static byte[] bytes(StateImage image) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StateImageCodec.write(image, CLUSTER, out);
        return out.toByteArray();
    }

    private static StateImage read(byte[] bytes) throws IOException {
        return StateImageCodec.read(new ByteArrayInputStream(bytes), CLUSTER);
    }
}
