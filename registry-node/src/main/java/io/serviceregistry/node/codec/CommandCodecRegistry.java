package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;

import com.google.protobuf.Message;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The encoder of each command type and the decoder of each command field of the log schema. The codec of each domain registers its own. */
final class CommandCodecRegistry {
    private final Map<Class<?>, BiConsumer<Command, LoggedCommand.Builder>> encoders = new HashMap<>();
    private final Map<CommandCase, Function<LoggedCommand, Command>> decoders = new EnumMap<>(CommandCase.class);

    /** Registers the function that sets the command field of a logged command. */
    <C extends Command> void encoder(Class<C> type, BiConsumer<C, LoggedCommand.Builder> encoder) {
        encoders.put(type, (command, out) -> encoder.accept(type.cast(command), out));
    }

    /** Registers the decoder of a command field. Unknown fields of its message are rejected first, but not those of nested messages. */
    <P extends Message> void decoder(
            CommandCase field, Function<LoggedCommand, P> getter, Function<P, Command> decoder) {
        decoders.put(field, logged -> {
            P proto = getter.apply(logged);
            rejectUnknown(proto);
            return decoder.apply(proto);
        });
    }

    void encode(Command command, LoggedCommand.Builder out) {
        Objects.requireNonNull(encoders.get(command.getClass()), "no encoder for the command")
                .accept(command, out);
    }

    Command decode(LoggedCommand proto) {
        Function<LoggedCommand, Command> decoder = decoders.get(proto.getCommandCase());
        if (decoder == null) {
            throw corrupt(proto, "command is missing");
        }
        return decoder.apply(proto);
    }
}
