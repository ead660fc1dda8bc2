package io.serviceregistry.node.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes log entries. Thread-safe. */
public final class LogEntryCodec {
    /** The format version that this node writes, and the newest that it reads. */
    public static final int FORMAT = 1;

    /** Maximum size of a log entry excluding its commands: the format version and three varints of up to ten bytes, with their tags. */
    public static final int MAX_HEADER_BYTES = 2 + 3 * 11;

    private LogEntryCodec() {}

    /**
     * Encodes a log entry. The size is at most {@link #MAX_HEADER_BYTES} plus the {@linkplain CommandCodec#size sizes} of the commands. The
     * proposer is responsible for limiting it.
     */
    public static byte[] encode(LogEntry entry) {
        io.serviceregistry.proto.log.v1.Entry.Builder proto = io.serviceregistry.proto.log.v1.Entry.newBuilder()
                .setFormat(FORMAT)
                .setProposerTerm(entry.proposerTerm())
                .setTimeMillis(entry.timeMillis())
                .setWallMillis(entry.wallMillis());
        entry.commands().forEach(command -> proto.addCommands(CommandCodec.toProto(command)));
        return proto.build().toByteArray();
    }

    /**
     * Decodes a log entry from the remaining bytes of a buffer, without changing the buffer's position.
     *
     * @throws CorruptLogException if the bytes cannot be decoded, in which case the node must stop
     */
    public static LogEntry decode(ByteBuffer bytes) {
        io.serviceregistry.proto.log.v1.Entry proto;
        try {
            proto = io.serviceregistry.proto.log.v1.Entry.parseFrom(bytes.slice());
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptLogException("entry of " + bytes.remaining() + " bytes: " + e.getMessage(), e);
        }
        if (proto.getFormat() != FORMAT) {
            throw DecodedFieldValidator.corrupt(
                    proto,
                    "format: " + Integer.toUnsignedString(proto.getFormat()) + " (expected: " + FORMAT
                            + "; a newer format requires a newer node version)");
        }
        DecodedFieldValidator.rejectUnknown(proto);
        List<LoggedCommand> commands = new ArrayList<>(proto.getCommandsCount());
        for (int i = 0; i < proto.getCommandsCount(); i++) {
            commands.add(command(proto, i));
        }
        return new LogEntry(proto.getProposerTerm(), proto.getTimeMillis(), commands, proto.getWallMillis());
    }

    private static LoggedCommand command(io.serviceregistry.proto.log.v1.Entry proto, int index) {
        try {
            return CommandCodec.fromProto(proto.getCommands(index));
        } catch (CorruptLogException e) {
            throw e.withContext("command " + index + " of " + proto.getCommandsCount());
        }
    }
}
