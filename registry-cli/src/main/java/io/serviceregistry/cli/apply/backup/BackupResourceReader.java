package io.serviceregistry.cli.apply.backup;

import io.serviceregistry.cli.apply.GrantResource;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.apply.OverrideResource;
import io.serviceregistry.cli.apply.WeightResource;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.WeightOverride;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.internal.backup.BackupSummary;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.KeyValueRecord;
import io.serviceregistry.proto.log.v1.OverrideRecord;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;
import io.serviceregistry.proto.log.v1.WideOverrideRecord;
import io.serviceregistry.proto.log.v1.WideScope;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Streams the resources of a verified backup of any release. Holds one record in memory at a time. */
public final class BackupResourceReader {

    private static final int STATE_FORMAT = 1;

    /** The size of the magic number and the file format version; see backup.proto. */
    private static final int PREFIX_BYTES = Long.BYTES + Integer.BYTES;

    /** The verbs by their stored numbers. */
    private static final Map<Integer, Verb> VERBS = Map.of(
            1,
            Verb.VERB_DISCOVER,
            2,
            Verb.VERB_REGISTER,
            3,
            Verb.VERB_OPERATE,
            4,
            Verb.VERB_ADMIN,
            5,
            Verb.VERB_LOCK,
            6,
            Verb.VERB_KV_READ,
            7,
            Verb.VERB_KV_WRITE,
            8,
            Verb.VERB_INSPECT,
            9,
            Verb.VERB_BACKUP);

    private BackupResourceReader() {}

    public static boolean supports(BackupSummary summary) {
        return summary.stateFormat() == STATE_FORMAT;
    }

    /** Passes each resource to {@code entries}. The time from the backup until {@code now} counts toward the lifetime of overrides. */
    public static void read(Path file, BackupSummary summary, Instant now, Consumer<BackupEntry> entries)
            throws IOException {
        if (!supports(summary)) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "RESTORE_REFUSED",
                    file + " has the state format " + summary.stateFormat() + ", which needs a newer registryctl");
        }
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            in.skipNBytes(PREFIX_BYTES);
            in.skipNBytes(in.readInt());
            long nowMillis = next(file, in).getHeader().getTimeMillis()
                    + Math.max(0, Duration.between(summary.takenAt(), now).toMillis());
            for (SnapshotRecord record = next(file, in); !record.hasEnd(); record = next(file, in)) {
                switch (record.getRecordCase()) {
                    case INSTANCE -> entries.accept(BackupInstanceMapper.entry(record.getInstance()));
                    case KEY_VALUE -> entries.accept(BackupEntry.of(key(record.getKeyValue())));
                    case OVERRIDE -> entries.accept(BackupEntry.of(override(record.getOverride(), nowMillis)));
                    case WIDE_OVERRIDE -> entries.accept(BackupEntry.of(override(record.getWideOverride(), nowMillis)));
                    case WEIGHT_OVERRIDE ->
                        entries.accept(BackupEntry.of(new WeightResource(
                                override(record.getWeightOverride()), share(record.getWeightOverride()), nowMillis)));
                    case GRANT -> entries.accept(grant(record.getGrant()));
                    default -> {}
                }
            }
        }
    }

    private static SnapshotRecord next(Path file, InputStream in) throws IOException {
        SnapshotRecord record = SnapshotRecord.parseDelimitedFrom(in);
        if (record == null) {
            throw new CliException(CliExitCode.FAILED, "BACKUP_DAMAGED", file + " ends before its last record");
        }
        return record;
    }

    private static BackupEntry grant(GrantRecord record) {
        List<Rule> rules = record.getRulesList().stream()
                .map(rule -> Rules.of(
                        rule.getVerbsList().stream()
                                .map(number -> VERBS.getOrDefault(number, Verb.VERB_UNSPECIFIED))
                                .collect(Collectors.toSet()),
                        rule.getNamespace(),
                        rule.getService()))
                .toList();
        GrantResource resource = new GrantResource(
                Grant.newBuilder()
                        .setWho(record.getWho())
                        .addAllRules(rules)
                        .setNote(record.getNote())
                        .setExpiresAtMillis(record.getExpiresAtMillis())
                        .build(),
                record.getTokenHash(),
                true);
        // An unknown field may restrict the grant.
        boolean understood = record.getUnknownFields().asMap().isEmpty()
                && record.getRulesList().stream()
                        .allMatch(rule -> rule.getUnknownFields().asMap().isEmpty()
                                && VERBS.keySet().containsAll(rule.getVerbsList()));
        return understood
                ? BackupEntry.of(resource)
                : new BackupEntry(resource, "it has fields that need a newer registryctl");
    }

    private static KeyResource key(KeyValueRecord record) {
        return new KeyResource(
                record.getKey().getNamespace(),
                new StoredKey(
                        record.getKey().getName(),
                        record.getValue().toByteArray(),
                        record.getFlags(),
                        0,
                        0,
                        record.getSessionId()));
    }

    private static OverrideResource override(OverrideRecord record, long nowMillis) {
        Drain override = new Drain(
                InstanceSelection.of(OverrideScope.instance(BackupInstanceMapper.key(record.getKey()))),
                EffectiveStatus.valueOf(BackupInstanceMapper.name(record.getStatus())),
                record.getReason(),
                record.getOwner(),
                null,
                List.of(),
                false);
        return new OverrideResource(override, record.getExpiresAtMillis(), nowMillis, false);
    }

    private static OverrideResource override(WideOverrideRecord record, long nowMillis) {
        Drain override = new Drain(
                selection(record.getScope()),
                EffectiveStatus.valueOf(BackupInstanceMapper.name(record.getStatus())),
                record.getReason(),
                record.getOwner(),
                null,
                record.getExceptServicesList().stream()
                        .map(key -> key.getNamespace() + '/' + key.getService())
                        .toList(),
                false);
        return new OverrideResource(override, record.getExpiresAtMillis(), nowMillis, record.getVacantMillis() != 0);
    }

    private static InstanceSelection selection(WideScope scope) {
        if (scope.hasGroup()) {
            var group = scope.getGroup();
            return new InstanceSelection(
                    group.getNamespace(),
                    group.getService(),
                    "",
                    group.getZone(),
                    group.getHost(),
                    group.getSelector());
        }
        return scope.hasService()
                ? InstanceSelection.in(scope.getService().getNamespace())
                        .withService(scope.getService().getService())
                : InstanceSelection.in(scope.getZone().getNamespace())
                        .withZone(scope.getZone().getZone());
    }

    private static OptionalDouble share(WeightOverrideRecord record) {
        return record.hasShare()
                ? OptionalDouble.of(record.getShare().getBasisPoints() / 100.0)
                : OptionalDouble.empty();
    }

    private static WeightOverride override(WeightOverrideRecord record) {
        WeightScopeRecord scope = record.getScope();
        return new WeightOverride(
                new WeightScope(scope.getNamespace(), scope.getService(), scope.getInstanceId(), scope.getSelector()),
                record.getWeight(),
                record.getReason(),
                record.getOwner(),
                record.getExpiresAtMillis(),
                "");
    }
}
