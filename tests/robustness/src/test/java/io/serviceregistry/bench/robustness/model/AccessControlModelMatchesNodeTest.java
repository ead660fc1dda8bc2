package io.serviceregistry.bench.robustness.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.codec.OutcomeCodec;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.SetGrant;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import io.serviceregistry.proto.v1.ErrorReason;
import io.serviceregistry.proto.v1.Verb;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Differential test of the model against the node's state machine, on random logs with callers, grants and access control mode changes. */
class AccessControlModelMatchesNodeTest {
    private static final List<String> GRANTED =
            List.of("token:a", "token:b", "token:default.c", "anonymous", "jwt:*", "spiffe://x/*", "spiffe://x/a");
    private static final List<String> NAMES =
            List.of("operator:o", "jwt:j", "spiffe://x/a", "spiffe://x/ab", "spiffe://xy/a");
    private static final List<String> HASHES = List.of("a".repeat(64), "b".repeat(64));

    private final SplittableRandom random = new SplittableRandom(Long.getLong("seed", 1));
    private final Set<ErrorReason> rejections = new HashSet<>();
    private final Set<LoggedCommand.CommandCase> denied = new HashSet<>();

    @Test
    void outcomesRevisionsAndStateMatch() throws IOException {
        for (int i = 0; i < 100; i++) {
            compare(new RandomLog(random.nextLong()));
        }
        assertThat(rejections)
                .contains(
                        ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                        ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                        ErrorReason.ERROR_REASON_PERMISSION_CHANGED,
                        ErrorReason.ERROR_REASON_GRANT_NOT_FOUND,
                        ErrorReason.ERROR_REASON_TOKEN_EXISTS);
        assertThat(denied)
                .contains(
                        LoggedCommand.CommandCase.OPEN_SESSION,
                        LoggedCommand.CommandCase.ROTATE_TOKEN,
                        LoggedCommand.CommandCase.CLOSE_SESSION,
                        LoggedCommand.CommandCase.ACQUIRE_LOCK,
                        LoggedCommand.CommandCase.RELEASE_LOCK,
                        LoggedCommand.CommandCase.KEY_TRANSACTION);
    }

    private void compare(RandomLog log) throws IOException {
        RegistryState node = new RegistryState(StateImage.empty());
        RegistryModel model = new RegistryModel();
        for (int i = 0; i < 100; i++) {
            LogEntry next = withWallTime(ModelMatchesNodeTest.nextServed(log, node));
            Entry entry = withAccessControl(next, model);
            List<ModelCommandResult> effects =
                    model.apply(next.header().logIndex(), next.header().term(), entry);
            var commands =
                    LogEntryCodec.decode(ByteBuffer.wrap(entry.toByteArray())).commands();
            node.beginEntry(next.header());
            for (ModelCommandResult effect : effects) {
                var result = node.apply(commands.get(effect.position().commandIndex()))
                        .result();
                assertThat(effect)
                        .as("%s", effect)
                        .returns(OutcomeCodec.toProto(result.outcome()), ModelCommandResult::outcome)
                        .returns(
                                result.position().revision(),
                                each -> each.reported().revision());
                rejections.add(
                        ErrorReason.forNumber(effect.outcome().getRejected().getReason()));
                if (effect.outcome().getRejected().getReason() == ErrorReason.ERROR_REASON_PERMISSION_DENIED_VALUE) {
                    denied.add(effect.command().getCommandCase());
                }
            }
        }
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        StateImageCodec.write(node.image(), "test", snapshot);
        List<SnapshotRecord> records = new ArrayList<>();
        for (InputStream in = new ByteArrayInputStream(snapshot.toByteArray()); in.available() > 0; ) {
            records.add(SnapshotRecord.parseDelimitedFrom(in));
        }
        assertThat(ModelRows.of(model)).isEqualTo(ModelRows.of(new RegistryModel(records)));
    }

    private LogEntry withWallTime(LogEntry entry) {
        LogEntryHeader header = entry.header();
        return new LogEntry(
                new LogEntryHeader(
                        header.term(),
                        header.logIndex(),
                        header.proposerTerm(),
                        header.timeMillis(),
                        1 + random.nextInt(1_000)),
                entry.commands());
    }

    private Entry withAccessControl(LogEntry next, RegistryModel model) throws IOException {
        // The random log also generates registrations that the log format cannot encode.
        var commands = next.commands().stream()
                .filter(each -> !(each.command() instanceof RegisterInstance register)
                        || register.condition() == Condition.PREVIOUS_LEASE
                        || register.previousLeaseId() == 0)
                .toList();
        Entry.Builder entry = Entry.newBuilder()
                .mergeFrom(LogEntryCodec.encode(new io.serviceregistry.node.core.command.LogEntry(
                        next.header().proposerTerm(), next.header().timeMillis(), commands)))
                .setWallMillis(next.header().wallMillis());
        LoggedCommand.Builder added = entry.addCommandsBuilder();
        switch (random.nextInt(5)) {
            case 0 -> added.getSetClosedBuilder().setClosed(random.nextBoolean());
            case 1 -> added.getRevokeGrantBuilder().setWho(any(GRANTED));
            case 2 -> {
                if (random.nextInt(4) == 0) {
                    added.getDeleteNamespaceBuilder().setNamespace(any(List.of("shop", "d")));
                } else {
                    grant(added.getSetGrantBuilder(), model);
                }
            }
            default -> grant(added.getSetGrantBuilder(), model);
        }
        for (LoggedCommand.Builder command : entry.getCommandsBuilderList()) {
            if (command.hasCaller()) {
                continue;
            }
            if (command.hasRenew() && random.nextBoolean()) {
                command.getRenewBuilder().setRightsBefore(random.nextInt(30));
            }
            if (random.nextInt(4) != 0) {
                command.getCallerBuilder().addNames(random.nextBoolean() ? NAMES.get(0) : any(NAMES));
                command.getCallerBuilder().setUser(any(List.of("", "jwt:ana", "jwt:bo")));
            }
            if (random.nextInt(4) == 0) {
                command.getCallerBuilder().setToken(any(GRANTED.subList(0, 2))).setTokenHash(any(HASHES));
            }
        }
        return entry.build();
    }

    private void grant(SetGrant.Builder grant, RegistryModel model) {
        grant.setWho(any(GRANTED));
        if (grant.getWho().startsWith("token:") && random.nextBoolean()) {
            grant.setTokenHash(any(HASHES));
        }
        if (random.nextBoolean()) {
            grant.setExpiresAfterMillis(any(List.of(0L, 2_000L))).setNote(any(List.of("", "note")));
        }
        model.all().stream()
                .limit(3)
                .map(instance -> instance.getSpec().getKey())
                .forEach(key -> grant.addRulesBuilder()
                        .addVerbs(1 + random.nextInt(4))
                        .setNamespace(pattern(key.getNamespace()))
                        .setService(pattern(key.getService())));
        for (int i = random.nextInt(6); i > 0; i--) {
            grant.addRulesBuilder()
                    .addVerbs(Verb.VERB_LOCK_VALUE + random.nextInt(3))
                    .setNamespace(pattern("default"))
                    .setService(any(List.of("*", "*", "a", "a*", "a/*", "a/1", "b")));
        }
    }

    private String pattern(String name) {
        return any(List.of("*", name, name.substring(0, 1), name.charAt(0) + "*"));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
