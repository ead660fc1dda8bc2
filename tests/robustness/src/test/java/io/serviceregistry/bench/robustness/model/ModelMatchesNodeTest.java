package io.serviceregistry.bench.robustness.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.codec.OutcomeCodec;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.StoredSelector;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import io.serviceregistry.node.testkit.SeedCount;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/** Differential test of the model against the node's independently written state machine, on random logs. */
class ModelMatchesNodeTest {
    private static final int SEEDS = SeedCount.of(500);
    private static final int ENTRIES = 100;
    private static final int FULL_COMPARE_EVERY = 10;

    @Test
    void outcomesChangesAndStateMatch() {
        forSeeds(SEEDS, ModelMatchesNodeTest::compare);
    }

    private static void compare(long seed) {
        RandomLog log = new RandomLog(seed);
        RegistryState node = new RegistryState(StateImage.empty());
        RegistryModel model = new RegistryModel();
        for (int i = 0; i < ENTRIES; i++) {
            LogEntry entry = next(log, node);
            List<ModelCommandResult> effects =
                    model.apply(entry.header().logIndex(), entry.header().term(), proto(entry));
            node.beginEntry(entry.header());
            for (int c = 0; c < effects.size(); c++) {
                LoggedCommand command = entry.commands().get(c);
                compare(node.apply(command), effects.get(c), command);
            }
            if (i % FULL_COMPARE_EVERY == 0 || i == ENTRIES - 1) {
                assertThat(ModelRows.of(model)).isEqualTo(ModelRows.of(new RegistryModel(records(node.image()))));
                assertThat(new QuotaModel(model.state).totalBytes())
                        .isEqualTo(node.image().quotas().bytes());
                compareReads(new CatalogView(node.image()), model);
            }
        }
    }

    @Test
    void matchesWhenStartedFromAnySnapshot() {
        forSeeds(20, seed -> {
            RandomLog log = new RandomLog(seed);
            RegistryState node = new RegistryState(StateImage.empty());
            for (int i = 0; i < ENTRIES; i++) {
                LogEntry entry = next(log, node);
                RegistryModel model = new RegistryModel(records(node.image()));
                node.beginEntry(entry.header());
                List<ModelCommandResult> effects =
                        model.apply(entry.header().logIndex(), entry.header().term(), proto(entry));
                for (int c = 0; c < effects.size(); c++) {
                    LoggedCommand command = entry.commands().get(c);
                    ApplyResult applied = node.apply(command);
                    if (!isReused(applied)) { // detecting id reuse needs the original command, which a snapshot lacks
                        compare(applied, effects.get(c), command);
                    }
                }
            }
        });
    }

    /** Guards against vacuous comparisons: the random logs must produce many different outcomes. */
    @Test
    void randomLogsCoverManyOutcomes() {
        Map<Outcome.OutcomeCase, Integer> outcomes = new EnumMap<>(Outcome.OutcomeCase.class);
        Map<ErrorReason, Integer> rejections = new EnumMap<>(ErrorReason.class);
        int held = 0;
        int wide = 0;
        for (long seed = 1; seed <= 60; seed++) {
            RandomLog log = new RandomLog(seed);
            RegistryState node = new RegistryState(StateImage.empty());
            RegistryModel model = new RegistryModel();
            for (int i = 0; i < ENTRIES; i++) {
                LogEntry entry = next(log, node);
                node.beginEntry(entry.header());
                entry.commands().forEach(node::apply);
                for (ModelCommandResult effect :
                        model.apply(entry.header().logIndex(), entry.header().term(), proto(entry))) {
                    Outcome outcome = effect.outcome();
                    outcomes.merge(outcome.getOutcomeCase(), 1, Integer::sum);
                    if (outcome.hasRejected()) {
                        rejections.merge(
                                ErrorReason.forNumber(outcome.getRejected().getReason()), 1, Integer::sum);
                    }
                    wide += effect.executed() && effect.command().hasSetWideOverride() ? 1 : 0;
                    held += effect.changes().stream()
                                    .anyMatch(change -> change.after()
                                            .filter(Instance::getHeld)
                                            .isPresent())
                            ? 1
                            : 0;
                }
            }
        }
        assertThat(outcomes.keySet()).hasSize(5);
        assertThat(rejections.keySet()).hasSizeGreaterThanOrEqualTo(20);
        assertThat(held).isGreaterThan(20);
        assertThat(wide).isGreaterThan(20);
    }

    /** Checks a property with one random seed and {@code fixed} constant seeds. */
    private static void forSeeds(int fixed, LongConsumer property) {
        for (long seed = 0; seed <= fixed; seed++) {
            long tried = seed == 0 ? new SplittableRandom().nextLong(1_000_000_000) : seed;
            try {
                property.accept(tried);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError("seed " + tried + " broke it", failure);
            }
        }
    }

    /**
     * Returns the next random entry, reduced to registrations that the log format can encode: a previous lease id only with that condition.
     */
    private static LogEntry next(RandomLog log, RegistryState node) {
        LogEntry entry = nextServed(log, node);
        return new LogEntry(
                entry.header(),
                entry.commands().stream().map(ModelMatchesNodeTest::encodable).toList());
    }

    /** Returns the next random entry. The first one raises the feature level to the lowest that the model has. */
    static LogEntry nextServed(RandomLog log, RegistryState node) {
        LogEntry entry = log.next(node.image());
        List<LoggedCommand> commands = new ArrayList<>(entry.commands());
        if (node.image().logIndex() == 0) {
            commands.add(
                    0,
                    LoggedCommand.internal(new RaiseFeatureLevel(entry.header().term(), FeatureLevel.OLDEST_SERVED)));
        }
        return new LogEntry(entry.header(), commands);
    }

    private static LoggedCommand encodable(LoggedCommand command) {
        return command.command() instanceof RegisterInstance register
                        && register.condition() != Condition.PREVIOUS_LEASE
                ? new LoggedCommand(
                        command.request(),
                        command.notAfterMillis(),
                        new RegisterInstance(register.spec(), register.condition(), 0, register.expectedRevision()))
                : command;
    }

    private static boolean isReused(ApplyResult applied) {
        Outcome outcome = OutcomeCodec.toProto(applied.result().outcome());
        return outcome.getRejected().getReason() == ErrorReason.ERROR_REASON_REQUEST_ID_REUSED_VALUE;
    }

    private static void compare(ApplyResult applied, ModelCommandResult effect, LoggedCommand command) {
        assertThat(effect.outcome())
                .as("%s", command)
                .isEqualTo(OutcomeCodec.toProto(applied.result().outcome()));
        CommandPosition position = applied.result().position();
        assertThat(effect.reported())
                .as("%s", command)
                .isEqualTo(new ModelCommandResult.ResponseInfo(
                        new ModelLogPosition(position.logIndex(), position.commandIndex()),
                        position.revision(),
                        position.timeMillis()));
        List<String> expected = new ArrayList<>();
        if (applied.changes() != null) {
            applied.changes()
                    .changes()
                    .forEach(change -> expected.add(change.key() + " "
                            + change.reason().number() + " "
                            + Optional.ofNullable(change.before()).map(ModelMatchesNodeTest::describe)
                            + Optional.ofNullable(change.after()).map(ModelMatchesNodeTest::describe)));
        }
        assertThat(effect.changes().stream()
                        .map(change -> change.name() + " " + change.reason().getNumber() + " "
                                + change.before().map(ModelMatchesNodeTest::describe)
                                + change.after().map(ModelMatchesNodeTest::describe)))
                .containsExactlyElementsOf(expected);
    }

    /** Compares the changes that a watch of a prefix reports after a revision, and whether they are known. */
    static void compareKeyChanges(KeyValueImage keys, RegistryModel model, String prefix, long revision) {
        QualifiedName name = new QualifiedName("default", prefix);
        assertThat(new KeyValueModel(model.state)
                        .changesAfter(new ModelName("default", prefix), revision)
                        .map(changed -> changed.stream().map(ModelName::name).toList()))
                .as("changes of '%s' after %s", prefix, revision)
                .isEqualTo(
                        keys.knowsChangesAfter(name, revision)
                                ? Optional.of(keys.changesAfter(name, revision)
                                        .map(change -> change.key().name())
                                        .toList())
                                : Optional.empty());
    }

    private static void compareReads(CatalogView view, RegistryModel model) {
        KeyValueImage keys = view.image().keys();
        compareKeyChanges(keys, model, "", keys.revision() - 3);
        compareKeyChanges(keys, model, "a/", keys.revision() - 8);
        for (ServiceKey service : view.image().services().keySet()) {
            ModelServiceKey name = new ModelServiceKey(service.namespace(), service.service());
            assertThat(model.discover(name, InstanceFilter.INSTANCE_FILTER_ALL))
                    .extracting(ModelMatchesNodeTest::describe)
                    .containsExactlyElementsOf(TrafficGroup.withStandby(view.instancesOf(service)).stream()
                            .map(ModelMatchesNodeTest::describe)
                            .toList());
            assertThat(model.isInSelfPreservation(name)).isEqualTo(view.isPreserved(service));
        }
    }

    private static String describe(InstanceView view) {
        return "%s %d %s %s %s %s"
                .formatted(
                        view.instance().key(),
                        view.instance().modifiedRevision(),
                        view.status(),
                        view.preserved(),
                        view.isOffered(),
                        view.override() == null ? "" : view.override().scope());
    }

    private static String describe(Instance instance) {
        return "%s %d %s %s %s %s"
                .formatted(
                        ModelInstanceKey.of(instance.getSpec().getKey()),
                        instance.getModifiedRevision(),
                        instance.getStatus().name().substring("EFFECTIVE_STATUS_".length()),
                        instance.getHeld(),
                        instance.getHealthy(),
                        scope(instance.getOverride()));
    }

    private static String scope(io.serviceregistry.proto.v1.Override override) {
        return switch (override.getScopeCase()) {
            case INSTANCE -> "instance " + ModelInstanceKey.of(override.getInstance());
            case SERVICE ->
                "service " + override.getService().getNamespace() + '/'
                        + override.getService().getService();
            case ZONE ->
                "zone " + override.getZone().getNamespace() + '/'
                        + override.getZone().getZone();
            case GROUP -> {
                var group = override.getGroup();
                yield new InstanceGroup(
                                group.getAllNamespaces() ? "*" : group.getNamespace(),
                                group.getService(),
                                group.getHost(),
                                group.getZone(),
                                new StoredSelector(group.getSelector()))
                        .toString();
            }
            case SCOPE_NOT_SET ->
                override.getFromShare() ? StatusOverride.NO_SHARE.scope().toString() : "";
        };
    }

    static Entry proto(LogEntry entry) {
        byte[] bytes = LogEntryCodec.encode(new io.serviceregistry.node.core.command.LogEntry(
                entry.header().proposerTerm(), entry.header().timeMillis(), entry.commands()));
        try {
            return Entry.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<SnapshotRecord> records(StateImage image) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            StateImageCodec.write(image, "test", bytes);
            InputStream in = new ByteArrayInputStream(bytes.toByteArray());
            List<SnapshotRecord> records = new ArrayList<>();
            for (SnapshotRecord record = SnapshotRecord.parseDelimitedFrom(in);
                    record != null;
                    record = SnapshotRecord.parseDelimitedFrom(in)) {
                records.add(record);
            }
            return records;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
