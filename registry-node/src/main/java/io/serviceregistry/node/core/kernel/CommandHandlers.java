package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The handler of each command type. A handler applies or rejects its command; it throws only if an invariant is broken. */
public final class CommandHandlers {
    private final Map<Class<?>, Function<Command, CommandOutcome>> byType = new LinkedHashMap<>();
    private @Nullable Function<Command, @Nullable RejectionReason> precondition;

    /** Registers the only handler of a command type. */
    public <C extends Command> void add(Class<C> type, Function<C, CommandOutcome> handler) {
        if (byType.put(type, command -> handler.apply(type.cast(command))) != null) {
            throw new IllegalStateException("more than one handler for " + type);
        }
    }

    /** Registers a handler that cannot reject its command, so that the outcome is always {@link CommandOutcome#DONE}. */
    public <C extends Command> void addAlwaysDone(Class<C> type, Consumer<C> handler) {
        add(type, command -> {
            handler.accept(command);
            return CommandOutcome.DONE;
        });
    }

    /** Registers the only check that runs before every handler. It returns the reason to reject a command, or null to let it pass. */
    public void setPrecondition(Function<Command, @Nullable RejectionReason> check) {
        if (precondition != null) {
            throw new IllegalStateException("more than one precondition");
        }
        precondition = check;
    }

    CommandOutcome apply(Command command) {
        Function<Command, CommandOutcome> handler = byType.get(command.getClass());
        if (handler == null) {
            throw new IllegalStateException("no handler for " + command.getClass());
        }
        RejectionReason rejection = precondition == null ? null : precondition.apply(command);
        return rejection == null ? handler.apply(command) : CommandOutcome.rejected(rejection);
    }
}
