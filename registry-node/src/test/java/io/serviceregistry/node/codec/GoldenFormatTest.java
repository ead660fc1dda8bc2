package io.serviceregistry.node.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.LockAndKeySamples;
import io.serviceregistry.node.testkit.QuotaSamples;
import io.serviceregistry.node.testkit.RecoverySamples;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.node.testkit.TokenSamples;
import io.serviceregistry.node.testkit.TrafficSamples;
import io.serviceregistry.node.testkit.WeightSamples;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that later versions can read the log entries and snapshots of earlier ones. The golden files hold version 1 of the formats. Once
 * released they never change, and a new version gets additional files.
 *
 * <p>To regenerate unreleased files, run with {@code -Dtest=GoldenFormatTest -Dgolden.write=true}.
 */
class GoldenFormatTest {
    private static final String CLUSTER = "cluster-1";
    private static final int FILE_HEADER_BYTES = 12;
    private static final int FILE_FOOTER_BYTES = 48;

    /** The highest feature level that adds a field to snapshots. */
    private static final int NEWEST_SNAPSHOT_LEVEL = FeatureLevel.CONFINED_PROBES;

    /** The commands of each feature level that adds a domain. */
    private static final Map<Integer, List<Command>> DOMAIN_COMMANDS = Map.of(
            FeatureLevel.LOCKS,
            LockAndKeySamples.LOCK_COMMANDS,
            FeatureLevel.KEY_VALUE,
            LockAndKeySamples.KEY_COMMANDS,
            FeatureLevel.FEDERATION,
            RemoteSamples.COMMANDS,
            FeatureLevel.REPEATABLE_RECOVERY,
            RecoverySamples.COMMANDS,
            FeatureLevel.QUOTAS,
            Stream.concat(QuotaSamples.COMMANDS.stream(), TrafficSamples.COMMANDS.stream())
                    .toList(),
            FeatureLevel.REMEMBERED_REPLICAS,
            List.of(new SetReplicaWait(7, 298_000)),
            FeatureLevel.CONFINED_PROBES,
            Stream.concat(
                            Stream.of(
                                    new DeregisterInstance(
                                            InstanceKey.of("default", "payments", "i-1"), 40_771, "exit code 3", true),
                                    TrafficSamples.HOST_DRAIN,
                                    TokenSamples.ROTATION,
                                    TokenSamples.USES,
                                    new RevokeGrant("token:shop.cart", 7_001),
                                    new CloseSession("default", 37, 7_002),
                                    new DeleteNamespace("shop", true),
                                    new RegisterInstance(SampleStateImages.confined(), Condition.KEEP_LEASE, 0)),
                            TrafficSamples.CONDITIONAL.stream())
                    .toList(),
            FeatureLevel.WEIGHTS,
            Stream.concat(
                            WeightSamples.COMMANDS.stream(),
                            Stream.of(new ExtendHold(new ServiceKey("default", "payments"), 60_000)))
                    .toList());

    @TempDir
    Path directory;

    @Test
    void entriesAreWrittenAsInVersion1() {
        assertThat(entryFile().text()).isEqualTo(entryFile().golden());
        assertThat(LogEntryCodec.encode(entry())).isEqualTo(entryFile().goldenBytes());
    }

    @Test
    void entriesOfVersion1AreRead() {
        assertThat(LogEntryCodec.decode(ByteBuffer.wrap(entryFile().goldenBytes())))
                .isEqualTo(entry());
    }

    @Test
    void snapshotsAreWrittenAsInVersion1() throws IOException {
        assertThat(snapshotFile().text()).isEqualTo(snapshotFile().golden());
        assertThat(writtenSnapshot(image())).isEqualTo(snapshotFile().goldenBytes());
    }

    @Test
    void snapshotsOfVersion1AreRead() throws IOException {
        Path file = directory.resolve("snapshot.7_4711");
        Files.write(file, snapshotFile().goldenBytes());
        assertThat(SnapshotFile.read(file, CLUSTER)).isEqualTo(image());
    }

    @Test
    void level2MatchesTheGoldenFiles() throws IOException {
        GoldenHexFile entries = level2EntryFile();
        assertThat(entries.text()).isEqualTo(entries.golden());
        assertThat(LogEntryCodec.decode(ByteBuffer.wrap(entries.goldenBytes()))).isEqualTo(level2Entry());
        GoldenHexFile snapshots = snapshotFile("snapshot-level2.hex", level2Image());
        assertThat(snapshots.text()).isEqualTo(snapshots.golden());
        Path file = directory.resolve("snapshot.7_4711");
        Files.write(file, snapshots.goldenBytes());
        assertThat(SnapshotFile.read(file, CLUSTER)).isEqualTo(level2Image());
    }

    @Test
    void level3MatchesTheGoldenFiles() throws IOException {
        assertSnapshotOfLevel(3);
    }

    private void assertSnapshotOfLevel(int level) throws IOException {
        StateImage image = SampleStateImages.withEverything(level);
        GoldenHexFile snapshots = snapshotFile("snapshot-level" + level + ".hex", image);
        assertThat(snapshots.text()).isEqualTo(snapshots.golden());
        Path file = directory.resolve("snapshot.7_4711");
        Files.write(file, snapshots.goldenBytes());
        assertThat(SnapshotFile.read(file, CLUSTER)).isEqualTo(image);
    }

    @Test
    void level4MatchesTheGoldenFiles() throws IOException {
        GoldenHexFile entries = entryFile("entry-level4.hex", entryWithGrants());
        assertThat(entries.text()).isEqualTo(entries.golden());
        assertThat(LogEntryCodec.decode(ByteBuffer.wrap(entries.goldenBytes()))).isEqualTo(entryWithGrants());
        assertSnapshotOfLevel(4);
    }

    @Test
    void level5MatchesTheGoldenFiles() throws IOException {
        GoldenHexFile entries = entryFile("entry-level5.hex", entryWithProbes());
        assertThat(entries.text()).isEqualTo(entries.golden());
        assertThat(LogEntryCodec.decode(ByteBuffer.wrap(entries.goldenBytes()))).isEqualTo(entryWithProbes());
        assertSnapshotOfLevel(5);
    }

    @Test
    void level6MatchesTheGoldenFiles() throws IOException {
        GoldenHexFile entries = entryFile("entry-level6.hex", bootstrapEntry());
        assertThat(entries.text()).isEqualTo(entries.golden());
        assertThat(LogEntryCodec.decode(ByteBuffer.wrap(entries.goldenBytes()))).isEqualTo(bootstrapEntry());
        assertSnapshotOfLevel(6);
    }

    @Test
    void levels7To14MatchTheGoldenFiles() throws IOException {
        for (int level : DOMAIN_COMMANDS.keySet()) {
            GoldenHexFile entries = entryFile("entry-level" + level + ".hex", domainEntry(level));
            assertThat(entries.text()).isEqualTo(entries.golden());
            assertThat(LogEntryCodec.decode(ByteBuffer.wrap(entries.goldenBytes())))
                    .isEqualTo(domainEntry(level));
            assertSnapshotOfLevel(level);
        }
    }

    /** {@link #everyFieldOfTheSchemaIsInTheGoldenFiles} verifies that these entries set every field of the schema. */
    @Test
    void everyFieldOfEveryCommandReachesApply() {
        CommittedEntryReader committed = new CommittedEntryReader();
        for (LogEntry proposed : List.of(
                entry(),
                level2Entry(),
                entryWithGrants(),
                entryWithProbes(),
                bootstrapEntry(),
                domainEntry(FeatureLevel.LOCKS),
                domainEntry(FeatureLevel.KEY_VALUE),
                domainEntry(FeatureLevel.FEDERATION),
                domainEntry(FeatureLevel.REPEATABLE_RECOVERY),
                domainEntry(FeatureLevel.WEIGHTS),
                domainEntry(FeatureLevel.QUOTAS),
                domainEntry(FeatureLevel.REMEMBERED_REPLICAS),
                domainEntry(FeatureLevel.CONFINED_PROBES))) {
            byte[] logged = LogEntryCodec.encode(proposed);

            assertThat(committed.read(ByteBuffer.wrap(logged), proposed))
                    .as("on the leader")
                    .isEqualTo(proposed);
            assertThat(committed.read(ByteBuffer.wrap(logged), null))
                    .as("on a follower")
                    .isEqualTo(proposed);
        }
    }

    @Test
    void everyFieldOfTheSchemaIsInTheGoldenFiles() throws IOException {
        Set<String> reachable = new TreeSet<>();
        addFields(io.serviceregistry.proto.log.v1.Entry.getDescriptor(), reachable, new TreeSet<>());
        addFields(SnapshotRecord.getDescriptor(), reachable, new TreeSet<>());
        Set<String> present = new TreeSet<>();
        addPresent(io.serviceregistry.proto.log.v1.Entry.parseFrom(entryFile().goldenBytes()), present);
        addPresent(
                io.serviceregistry.proto.log.v1.Entry.parseFrom(
                        level2EntryFile().goldenBytes()),
                present);
        addPresent(io.serviceregistry.proto.log.v1.Entry.parseFrom(LogEntryCodec.encode(entryWithGrants())), present);
        addPresent(io.serviceregistry.proto.log.v1.Entry.parseFrom(LogEntryCodec.encode(entryWithProbes())), present);
        addPresent(io.serviceregistry.proto.log.v1.Entry.parseFrom(LogEntryCodec.encode(bootstrapEntry())), present);
        for (int level : DOMAIN_COMMANDS.keySet()) {
            addPresent(
                    io.serviceregistry.proto.log.v1.Entry.parseFrom(LogEntryCodec.encode(domainEntry(level))), present);
        }
        for (int level = 2; level <= NEWEST_SNAPSHOT_LEVEL; level++) {
            records(snapshotFile("snapshot-level" + level + ".hex", SampleStateImages.withEverything(level))
                            .goldenBytes())
                    .forEach(record -> addPresent(record, present));
        }
        for (SnapshotRecord record : goldenRecords()) {
            addPresent(record, present);
        }
        assertThat(present).isEqualTo(reachable).hasSizeGreaterThan(100);
    }

    @Test
    void rejectsAnUnknownFieldAnywhereInAnEntry() throws IOException {
        Message golden =
                io.serviceregistry.proto.log.v1.Entry.parseFrom(entryFile().goldenBytes());
        List<Message> variants = withUnknownFields(golden);
        variants.addAll(withUnknownFields(
                io.serviceregistry.proto.log.v1.Entry.parseFrom(LogEntryCodec.encode(entryWithProbes()))));
        for (int level : DOMAIN_COMMANDS.keySet()) {
            variants.addAll(withUnknownFields(
                    io.serviceregistry.proto.log.v1.Entry.parseFrom(LogEntryCodec.encode(domainEntry(level)))));
        }
        assertThat(variants).hasSizeGreaterThan(40);
        for (Message variant : variants) {
            assertThatThrownBy(() -> LogEntryCodec.decode(ByteBuffer.wrap(variant.toByteArray())))
                    .isInstanceOf(CorruptLogException.class)
                    .hasMessageEndingWith(": unknown fields [99] (expected: none)");
        }
    }

    @Test
    void rejectsAnUnknownFieldAnywhereInASnapshot() throws IOException {
        List<SnapshotRecord> records = goldenRecords();
        for (int i = 0; i < records.size(); i++) {
            for (Message variant : withUnknownFields(records.get(i))) {
                List<Message> changed = new ArrayList<>(records);
                changed.set(i, variant);
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                for (Message record : changed) {
                    record.writeDelimitedTo(bytes);
                }
                InputStream in = new ByteArrayInputStream(bytes.toByteArray());
                assertThatThrownBy(() -> StateImageCodec.read(in, CLUSTER))
                        .isInstanceOf(CorruptSnapshotException.class)
                        .hasMessageEndingWith(": unknown fields [99] (expected: none)");
            }
        }
    }

    /** Returns an entry with every command of the first feature level, both with all fields set and with optional fields absent. */
    private static LogEntry entry() {
        InstanceKey key = InstanceKey.of("default", "payments", "i-3");
        InstanceSpec spec = SampleStateImages.spec(key, DeclaredInstanceStatus.STARTING);
        InstanceSpec plain = InstanceSpec.builder(InstanceKey.of("zürich", "\uD83D\uDE80", "a/b"))
                .metadata(spec.metadata().headMap(""))
                .weight(0)
                .build();
        ClusterSettings settings = new ClusterSettings(5_001, 600_002, 1_000_003, 100_004, 1_000_005, 51, 6, 600_007);
        List<Command> commands = new ArrayList<>(List.of(
                new RegisterInstance(spec, Condition.NONE, 0),
                new RegisterInstance(plain, Condition.IF_ABSENT, 0),
                new RegisterInstance(
                        spec.withStatus(DeclaredInstanceStatus.DRAINING), Condition.PREVIOUS_LEASE, 40_771),
                new RenewLeases(new long[] {5, 6, 300, 1L << 40}),
                new UpdateInstance(
                        key, 40_771, 9_123, DeclaredInstanceStatus.OUT_OF_SERVICE, spec.metadata(), spec.checks(), 50),
                new UpdateInstance(key, UpdateInstance.ANY, UpdateInstance.ANY, null, null, null, 0),
                new UpdateInstance(key, 1, 2, DeclaredInstanceStatus.DOWN, plain.metadata(), List.of(), 3),
                new DeregisterInstance(key, 40_771),
                new ExpireLeases(7, List.of(new LeaseExpiryCandidate(40_771, 12), new LeaseExpiryCandidate(40_772, 0))),
                new BeginTerm(7),
                new AdoptSettings(settings),
                new ClearOverride(OverrideScope.of(key)),
                new ReleaseHold(key.service()),
                new EndDue(7),
                new Barrier(),
                new CompareStates(
                        7, 4_700, List.of(new DigestReport("n1", 0xFEDCBA9876543210L), new DigestReport("n2", null)))));
        for (DeclaredInstanceStatus status : DeclaredInstanceStatus.values()) {
            commands.add(new SetOverride(OverrideScope.of(key), status, "disk " + status, "ops", 3_600_000));
        }
        List<LoggedCommand> logged = new ArrayList<>();
        for (Command command : commands) {
            logged.add(LoggedCommand.internal(command));
        }
        RequestId request = new RequestId("client-1", 42, 40, 86_399_000);
        logged.set(0, new LoggedCommand(request, 86_405_000, commands.get(0)));
        return new LogEntry(7, 86_400_000, logged);
    }

    /** Returns an entry with the commands of feature level 2, preceded by the command that raises the level. */
    private static LogEntry level2Entry() {
        OverrideScope service = OverrideScope.of(new ServiceKey("default", "payments"));
        OverrideScope zone = OverrideScope.of(new ZoneKey("zürich", "eu-1a"));
        List<Command> commands = List.of(
                new RaiseFeatureLevel(7, 2),
                new SetOverride(service, DeclaredInstanceStatus.DRAINING, "move", "ana", 3_600_000),
                new SetOverride(zone, DeclaredInstanceStatus.DOWN, "power", "bob", 0),
                new ClearOverride(service),
                new ClearOverride(zone));
        return new LogEntry(
                7, 86_400_000, commands.stream().map(LoggedCommand::internal).toList());
    }

    private static LogEntry entryWithGrants() {
        CallerIdentity caller = new CallerIdentity(List.of("spiffe://prod/ci"), "token:ana", "00ff", "10.0.0.9");
        return new LogEntry(
                7,
                86_400_000,
                List.of(
                        AuthFixtures.by(
                                caller,
                                new SetGrant("token:shop", List.of(AccessRule.EVERYTHING), "why", 1_000L, "abcd")),
                        AuthFixtures.by(caller, new RevokeGrant("token:shop")),
                        LoggedCommand.internal(new RenewLeases(new long[] {5}, 9_001)),
                        LoggedCommand.internal(new SetClosed(true))),
                1_800_000_000_000L);
    }

    private static LogEntry entryWithProbes() {
        InstanceSpec spec = SampleStateImages.probed();
        List<Command> commands = List.of(
                new RegisterInstance(spec, Condition.NONE, 0, 12),
                new UpdateInstance(spec.key(), 39, 0, null, null, spec.checks(), 0, spec.origin()),
                new UpdateInstance(spec.key(), 39, 0, null, null, null, 0, ProtocolSpecificData.NONE),
                new ReportCheck(
                        spec.key(),
                        39,
                        "GRPC",
                        CheckStatus.WARNING,
                        "slow",
                        spec.checks().get(0).probe()),
                new RemoveCritical(7, List.of(39L, 40_771L)));
        return new LogEntry(
                7, 86_400_000, commands.stream().map(LoggedCommand::internal).toList());
    }

    private static LogEntry bootstrapEntry() {
        return new LogEntry(7, 86_400_000, List.of(LoggedCommand.internal(new FoundCluster(1_800_000_000_000_123L))));
    }

    private static LogEntry domainEntry(int level) {
        CallerIdentity user = new CallerIdentity(List.of("jwt:ops"), "", "", "10.0.0.9", "jwt:ana");
        Stream<LoggedCommand> ofUser = level == FeatureLevel.RECORDED_USERS
                ? Stream.of(AuthFixtures.by(user, new RevokeGrant("jwt@k8s:*")))
                : Stream.empty();
        return new LogEntry(
                7,
                86_400_000,
                Stream.concat(DOMAIN_COMMANDS.get(level).stream().map(LoggedCommand::internal), ofUser)
                        .toList());
    }

    private static StateImage level2Image() {
        return SampleStateImages.withEverything(2);
    }

    private static StateImage image() {
        return SampleStateImages.withEverything();
    }

    private static GoldenHexFile entryFile() {
        return entryFile("entry-v1.hex", entry());
    }

    private static GoldenHexFile level2EntryFile() {
        return entryFile("entry-level2.hex", level2Entry());
    }

    private static GoldenHexFile entryFile(String name, LogEntry entry) {
        GoldenHexFile file = new GoldenHexFile(name);
        file.add(
                "Entry",
                LogEntryCodec.encode(
                        new LogEntry(entry.proposerTerm(), entry.timeMillis(), List.of(), entry.wallMillis())));
        for (LoggedCommand command : entry.commands()) {
            file.add(command.command().getClass().getSimpleName(), field(CommandCodec.toProto(command)));
        }
        return file;
    }

    private GoldenHexFile snapshotFile() throws IOException {
        return snapshotFile("snapshot-v1.hex", image());
    }

    private GoldenHexFile snapshotFile(String name, StateImage image) throws IOException {
        byte[] bytes = writtenSnapshot(image);
        GoldenHexFile file = new GoldenHexFile(name);
        file.add("magic, version", Arrays.copyOf(bytes, FILE_HEADER_BYTES));
        for (SnapshotRecord record : records(bytes)) {
            ByteArrayOutputStream delimited = new ByteArrayOutputStream();
            record.writeDelimitedTo(delimited);
            file.add(record.getRecordCase().toString().toLowerCase(Locale.ROOT), delimited.toByteArray());
        }
        return file.add(
                "length, SHA-256, magic", Arrays.copyOfRange(bytes, bytes.length - FILE_FOOTER_BYTES, bytes.length));
    }

    private byte[] writtenSnapshot(StateImage image) throws IOException {
        Path file = directory.resolve("snapshot.7_4711");
        SnapshotFile.write(file, image, CLUSTER);
        return Files.readAllBytes(file);
    }

    private List<SnapshotRecord> goldenRecords() throws IOException {
        return records(snapshotFile().goldenBytes());
    }

    private static List<SnapshotRecord> records(byte[] file) throws IOException {
        List<SnapshotRecord> records = new ArrayList<>();
        int length = file.length - FILE_HEADER_BYTES - FILE_FOOTER_BYTES;
        InputStream in = new ByteArrayInputStream(file, FILE_HEADER_BYTES, length);
        while (in.available() > 0) {
            records.add(SnapshotRecord.parseDelimitedFrom(in));
        }
        return records;
    }

    private static byte[] field(io.serviceregistry.proto.log.v1.LoggedCommand command) {
        int number = io.serviceregistry.proto.log.v1.Entry.COMMANDS_FIELD_NUMBER;
        byte[] bytes = new byte[CodedOutputStream.computeMessageSize(number, command)];
        try {
            CodedOutputStream.newInstance(bytes).writeMessage(number, command);
        } catch (IOException e) {
            throw new IllegalStateException("a field did not fit into its size", e);
        }
        return bytes;
    }

    /** Collects the names of all fields of a message type and its nested types, including enum values. */
    private static void addFields(Descriptor message, Set<String> fields, Set<String> seen) {
        if (!seen.add(message.getFullName())) {
            return;
        }
        for (FieldDescriptor field : message.getFields()) {
            fields.add(field.getFullName());
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                addFields(field.getMessageType(), fields, seen);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
                field.getEnumType().getValues().stream()
                        .filter(value -> value.getNumber() != 0)
                        .forEach(value -> fields.add(value.getFullName()));
            }
        }
    }

    private static void addPresent(Message message, Set<String> fields) {
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            fields.add(entry.getKey().getFullName());
            List<?> values = entry.getKey().isRepeated() ? (List<?>) entry.getValue() : List.of(entry.getValue());
            for (Object value : values) {
                if (value instanceof Message child) {
                    addPresent(child, fields);
                } else if (value instanceof EnumValueDescriptor constant) {
                    fields.add(constant.getFullName());
                }
            }
        }
    }

    /** Returns one variant of the message per nested message, including itself, with an unknown field added there. */
    private static List<Message> withUnknownFields(Message message) {
        UnknownFieldSet.Field one =
                UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        List<Message> variants = new ArrayList<>();
        variants.add(message.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder().addField(99, one).build())
                .build());
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                continue;
            }
            if (!field.isRepeated()) {
                for (Message child : withUnknownFields((Message) entry.getValue())) {
                    variants.add(message.toBuilder().setField(field, child).build());
                }
                continue;
            }
            for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                for (Message child : withUnknownFields((Message) message.getRepeatedField(field, i))) {
                    variants.add(message.toBuilder()
                            .setRepeatedField(field, i, child)
                            .build());
                }
            }
        }
        return variants;
    }
}
