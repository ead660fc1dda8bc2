package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import com.google.protobuf.CodedOutputStream;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.proto.log.v1.Entry;

/**
 * Converts commands to and from protobuf, for log entries and for writes forwarded between nodes. Thread-safe.
 *
 * <p>Decoding an encoded command gives an equal command. Encoding throws {@link IllegalArgumentException} for the few values that cannot be
 * represented: strings that are not valid Unicode, metadata that is not in natural order, and a previous lease id without its condition.
 * Decoding throws {@link CorruptLogException} for anything that this version does not support.
 */
public final class CommandCodec {
    private static final CommandCodecRegistry FORMATS = new CommandCodecRegistry();

    static {
        KernelCodec.register(FORMATS);
        LeaseCodec.register(FORMATS);
        CatalogCommandCodec.register(FORMATS);
        WeightOverrideCodec.register(FORMATS);
        QuotaCodec.register(FORMATS);
        AccessCodec.register(FORMATS);
        ClusterCodec.register(FORMATS);
        LockCodec.register(FORMATS);
        KeyValueCodec.register(FORMATS);
        FederationCodec.register(FORMATS);
    }

    private CommandCodec() {}

    public static io.serviceregistry.proto.log.v1.LoggedCommand toProto(LoggedCommand command) {
        var proto = io.serviceregistry.proto.log.v1.LoggedCommand.newBuilder();
        RequestId request = command.request();
        if (request != null) {
            proto.setRequest(io.serviceregistry.proto.log.v1.RequestId.newBuilder()
                    .setClientId(text(request.clientId(), "clientId"))
                    .setSequence(request.sequence())
                    .setLowestUnanswered(request.lowestPending())
                    .setIssuedAtMillis(request.issuedAtMillis()));
        }
        if (command.caller() != null) {
            proto.setCaller(AccessCodec.toProto(command.caller()));
        }
        proto.setNotAfterMillis(command.notAfterMillis());
        FORMATS.encode(command.command(), proto);
        return proto.build();
    }

    public static LoggedCommand fromProto(io.serviceregistry.proto.log.v1.LoggedCommand proto) {
        requireKnown(proto);
        rejectUnknown(proto);
        RequestId request = proto.hasRequest() ? request(proto.getRequest()) : null;
        return new LoggedCommand(
                request,
                proto.getNotAfterMillis(),
                FORMATS.decode(proto),
                proto.hasCaller() ? AccessCodec.identity(proto.getCaller()) : null);
    }

    /** Reports a command written by a newer version. A well-formed unknown field in place of the command is unlikely to be corruption. */
    private static void requireKnown(io.serviceregistry.proto.log.v1.LoggedCommand proto) {
        if (proto.getUnknownFields().getSerializedSize() > 0
                && proto.getCommandCase()
                        == io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase.COMMAND_NOT_SET) {
            throw new UnknownCommandException("LoggedCommand: unknown command number "
                    + proto.getUnknownFields().asMap().keySet() + " (expected: a command that this version supports)");
        }
    }

    /** Returns the encoded size of a command within a log entry, including its tag and length prefix. */
    public static int size(LoggedCommand command) {
        return CodedOutputStream.computeMessageSize(Entry.COMMANDS_FIELD_NUMBER, toProto(command));
    }

    private static RequestId request(io.serviceregistry.proto.log.v1.RequestId proto) {
        rejectUnknown(proto);
        return new RequestId(
                proto.getClientId(), proto.getSequence(), proto.getLowestUnanswered(), proto.getIssuedAtMillis());
    }
}
