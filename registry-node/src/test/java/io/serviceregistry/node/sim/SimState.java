package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.core.state.ReplicatedState;
import io.serviceregistry.node.core.state.StateImage;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of a simulated node, with any injected bug. It applies all commands of an entry up front, and then returns their
 * results one at a time.
 */
final class SimState implements ReplicatedState {
    private final SimNode node;
    private final SimBugHooks hooks;
    private RegistryState state;
    private List<LoggedCommand> commands = List.of();
    private final List<ApplyResult> outputs = new ArrayList<>();
    private final List<List<ChangeSet>> changes = new ArrayList<>();
    private int nextOutput;

    SimState(SimNode node, StateImage image) {
        this.node = node;
        this.hooks = node.hooks();
        this.state = new RegistryState(image);
    }

    /** Sets the entry that will be applied next. */
    void expect(LogEntry entry) {
        commands = entry.commands();
    }

    @Override
    public void beginEntry(LogEntryHeader entry) {
        state.beginEntry(hooks.header(entry));
        outputs.clear();
        changes.clear();
        nextOutput = 0;
        for (int position = 0; position < commands.size(); position++) {
            outputs.add(null);
            changes.add(new ArrayList<>());
        }
        for (int position = 0; position < commands.size(); position++) {
            int at = hooks.commandAt(node, position, commands.size());
            outputs.set(at, apply(commands.get(at), changes.get(at)));
        }
        StateImage made = state.image();
        StateImage left = hooks.alterImage(made);
        if (left != made) {
            state = new RegistryState(left);
        }
    }

    private ApplyResult apply(LoggedCommand logged, List<ChangeSet> changed) {
        List<ApplyResult> all = new ArrayList<>();
        for (LoggedCommand command : hooks.commands(node, state, logged)) {
            ApplyResult applied = state.apply(command);
            all.add(applied);
            if (applied.changes() != null) {
                changed.add(applied.changes());
            }
        }
        return new ApplyResult(
                hooks.result(logged.command(), all.get(0).result()),
                changed.isEmpty() ? null : changed.get(0),
                all.get(0).topics());
    }

    @Override
    public ApplyResult apply(LoggedCommand command) {
        return outputs.get(nextOutput++);
    }

    @Override
    public void skipTo(long term, long logIndex) {
        state.skipTo(term, logIndex);
    }

    @Override
    public StateImage image() {
        return state.image();
    }

    /** Corrupts one value of the in-memory state. */
    void corrupt() {
        state = new RegistryState(SimStateCorruption.with(state.image(), 1));
    }

    /** Returns the results of the last entry's commands. */
    List<CommandResult> results() {
        return outputs.stream().map(ApplyResult::result).toList();
    }

    /** Returns the change sets of each command of the last entry, including those not reported to listeners. */
    List<List<ChangeSet>> changes() {
        return changes.stream().map(List::copyOf).toList();
    }
}
