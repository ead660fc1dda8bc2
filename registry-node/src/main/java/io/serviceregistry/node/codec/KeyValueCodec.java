package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.byNumber;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.requireAtMost;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import com.google.protobuf.UnsafeByteOperations;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyLockDelay;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyRevision;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.proto.log.v1.KeyValueHeaderRecord;
import io.serviceregistry.proto.log.v1.KeyValueRecord;
import io.serviceregistry.proto.log.v1.LockDelayRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.TombstoneRecord;
import java.util.ArrayList;
import java.util.List;

/** Converts the commands and snapshot records of the key-value domain to and from protobuf. */
final class KeyValueCodec {
    private static final KeyOperation.Type[] TYPES = KeyOperation.Type.values();

    private KeyValueCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(KeyTransaction.class, KeyValueCodec::encodeTransaction);
        formats.decoder(CommandCase.KEY_TRANSACTION, LoggedCommand::getKeyTransaction, KeyValueCodec::transaction);
        formats.encoder(SetKeyValueLimits.class, (command, out) -> out.setSetKeyValueLimits(toProto(command.limits())));
        formats.decoder(
                CommandCase.SET_KEY_VALUE_LIMITS,
                LoggedCommand::getSetKeyValueLimits,
                proto -> new SetKeyValueLimits(limits(proto)));
    }

    private static void encodeTransaction(KeyTransaction command, LoggedCommand.Builder out) {
        var proto = out.getKeyTransactionBuilder().setNamespace(text(command.namespace(), "namespace"));
        for (KeyOperation operation : command.operations()) {
            proto.addOperationsBuilder()
                    .setType(operation.type().number())
                    .setKey(text(operation.key(), "key"))
                    .setValue(UnsafeByteOperations.unsafeWrap(operation.value().array()))
                    .setFlags(operation.flags())
                    .setArgument(operation.argument());
        }
    }

    private static KeyTransaction transaction(io.serviceregistry.proto.log.v1.KeyTransaction proto) {
        require(proto.getOperationsCount() > 0, proto, "operations");
        requireAtMost(KeyTransaction.MAX_OPERATIONS, proto.getOperationsCount(), proto, "operations");
        List<KeyOperation> operations = new ArrayList<>(proto.getOperationsCount());
        for (var operation : proto.getOperationsList()) {
            rejectUnknown(operation);
            operations.add(new KeyOperation(
                    byNumber(TYPES, KeyOperation.Type::number, operation.getType(), operation, "type"),
                    operation.getKey(),
                    ByteValue.wrap(operation.getValue().toByteArray()),
                    operation.getFlags(),
                    operation.getArgument()));
        }
        return new KeyTransaction(proto.getNamespace(), operations);
    }

    private static io.serviceregistry.proto.log.v1.KeyValueLimits toProto(KeyValueLimits limits) {
        return io.serviceregistry.proto.log.v1.KeyValueLimits.newBuilder()
                .setMaxBytes(limits.maxBytes())
                .setMaxKeys(limits.maxKeys())
                .setMaxValueBytes(limits.maxValueBytes())
                .build();
    }

    private static KeyValueLimits limits(io.serviceregistry.proto.log.v1.KeyValueLimits proto) {
        rejectUnknown(proto);
        return new KeyValueLimits(proto.getMaxBytes(), proto.getMaxKeys(), proto.getMaxValueBytes());
    }

    static KeyValueHeaderRecord toProto(KeyValueImage.Scalars scalars) {
        return KeyValueHeaderRecord.newBuilder()
                .setWrittenRevision(scalars.writtenRevision())
                .setCompactedRevision(scalars.compactedRevision())
                .setLimits(toProto(scalars.limits()))
                .build();
    }

    static KeyValueImage.Scalars scalars(KeyValueHeaderRecord proto) {
        rejectUnknown(proto);
        require(proto.hasLimits(), proto, "limits");
        return new KeyValueImage.Scalars(
                proto.getWrittenRevision(), proto.getCompactedRevision(), limits(proto.getLimits()));
    }

    static KeyValueRecord toProto(KeyValue entry) {
        return KeyValueRecord.newBuilder()
                .setKey(LockCodec.toProto(entry.key()))
                .setValue(UnsafeByteOperations.unsafeWrap(entry.value().array()))
                .setFlags(entry.flags())
                .setCreatedRevision(entry.createdRevision())
                .setModifiedRevision(entry.modifiedRevision())
                .setSessionId(entry.sessionId())
                .setLockIndex(entry.lockIndex())
                .build();
    }

    static KeyValue entry(KeyValueRecord proto) {
        rejectUnknown(proto);
        return new KeyValue(
                LockCodec.name(proto.hasKey(), proto.getKey(), proto),
                ByteValue.wrap(proto.getValue().toByteArray()),
                proto.getFlags(),
                proto.getCreatedRevision(),
                proto.getModifiedRevision(),
                proto.getSessionId(),
                proto.getLockIndex());
    }

    static TombstoneRecord toProto(KeyRevision tombstone) {
        return TombstoneRecord.newBuilder()
                .setKey(LockCodec.toProto(tombstone.key()))
                .setRevision(tombstone.revision())
                .build();
    }

    static KeyRevision tombstone(TombstoneRecord proto) {
        rejectUnknown(proto);
        return new KeyRevision(proto.getRevision(), LockCodec.name(proto.hasKey(), proto.getKey(), proto));
    }

    static LockDelayRecord toProto(KeyLockDelay delay) {
        return LockDelayRecord.newBuilder()
                .setKey(LockCodec.toProto(delay.key()))
                .setUntilMillis(delay.untilMillis())
                .build();
    }

    static KeyLockDelay lockDelay(LockDelayRecord proto) {
        rejectUnknown(proto);
        return new KeyLockDelay(LockCodec.name(proto.hasKey(), proto.getKey(), proto), proto.getUntilMillis());
    }
}
