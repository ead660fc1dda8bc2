package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.EntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.RegistryState.Applied;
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
    private final SimParts parts;
    private RegistryState state;
    private List<LoggedCommand> commands = List.of();
    private final List<Applied> answers = new ArrayList<>();
    private final List<List<ChangeSet>> changes = new ArrayList<>();
    private int told;

    SimState(SimNode node, StateImage image) {
        this.node = node;
        this.parts = node.parts();
        this.state = new RegistryState(image);
    }

    /** Sets the entry that will be applied next. */
    void expect(Entry entry) {
        commands = entry.commands();
    }

    @Override
    public void beginEntry(EntryHeader entry) {
        state.beginEntry(parts.header(entry));
        answers.clear();
        changes.clear();
        told = 0;
        for (int turn = 0; turn < commands.size(); turn++) {
            answers.add(null);
            changes.add(new ArrayList<>());
        }
        for (int turn = 0; turn < commands.size(); turn++) {
            int at = parts.commandAt(node, turn, commands.size());
            answers.set(at, apply(commands.get(at), changes.get(at)));
        }
        StateImage made = state.image();
        StateImage left = parts.applied(made);
        if (left != made) {
            state = new RegistryState(left);
        }
    }

    private Applied apply(LoggedCommand logged, List<ChangeSet> changed) {
        List<Applied> all = new ArrayList<>();
        for (LoggedCommand command : parts.commands(node, state, logged)) {
            Applied applied = state.apply(command);
            all.add(applied);
            if (applied.changes() != null) {
                changed.add(applied.changes());
            }
        }
        return new Applied(
                parts.result(logged.command(), all.get(0).result()), changed.isEmpty() ? null : changed.get(0));
    }

    @Override
    public Applied apply(LoggedCommand command) {
        return answers.get(told++);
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
    void damage() {
        state = new RegistryState(SimDamage.with(state.image(), 1));
    }

    /** Returns the results of the last entry's commands. */
    List<Result> results() {
        return answers.stream().map(Applied::result).toList();
    }

    /** Returns the change sets of each command of the last entry, including those not reported to listeners. */
    List<List<ChangeSet>> changes() {
        return changes.stream().map(List::copyOf).toList();
    }
}
