package io.serviceregistry.cli.command.apply;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.text.SecretRedactor;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Prints changes with their differing fields: as text while they happen, or as one JSON object at the end. */
final class ChangePrinter {

    private final CliInvocationContext session;
    private final boolean dryRun;
    private final boolean showValues;
    private final Map<Action, Integer> counts = new EnumMap<>(Action.class);
    private final ArrayNode changes = WriteResultJson.empty().arrayNode();
    private final ArrayNode unowned = changes.arrayNode();

    ChangePrinter(CliInvocationContext session, boolean dryRun, boolean showValues) {
        this.session = session;
        this.dryRun = dryRun;
        this.showValues = showValues;
    }

    void add(PlannedChange change) {
        counts.merge(change.action(), 1, Integer::sum);
        if (change.leavesUnowned()) {
            unowned.add(change.id().toJson());
        }
        if (change.action() == Action.UNCHANGED) {
            return;
        }
        ObjectNode json = change.id()
                .toJson()
                .put("action", change.action().toString())
                .put("reason", change.reason().isEmpty() ? null : change.reason());
        ArrayNode fields = json.putArray("fields");
        List<String> lines = new ArrayList<>();
        lines.add(
                change.action() + " " + change.id() + (change.reason().isEmpty() ? "" : " (" + change.reason() + ')'));

        ManagedResource current = change.current();
        Map<String, Object> before = current == null ? Map.of() : current.fields();
        Map<String, Object> after = current == null && change.action() != Action.CREATE
                ? Map.of()
                : change.resource().fields();
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        for (String name : names) {
            Object old = before.getOrDefault(name, "");
            Object desired = after.getOrDefault(name, "");
            if (!old.equals(desired)) {
                fields.addObject().put("field", name).put("current", text(old)).put("desired", text(desired));
                lines.addAll(difference(name, text(old), text(desired)));
            }
        }
        if (session.isJson()) {
            changes.add(json);
        } else {
            session.terminal().print(lines.stream().map(TerminalEscaper::escape).toList());
        }
    }

    void finish() {
        ObjectNode json = WriteResultJson.empty().put("dry_run", dryRun);
        ObjectNode numbers = json.putObject("counts");
        List<String> summary = new ArrayList<>();
        for (Action action : Action.values()) {
            numbers.put(action.toString(), counts.getOrDefault(action, 0));
            if (counts.containsKey(action)) {
                summary.add(counts.get(action) + " " + describe(action));
            }
        }
        json.set("changes", changes);
        json.set("unowned", unowned);
        session.print(
                json,
                (dryRun ? "Dry run: " : "") + (summary.isEmpty() ? "0 changes" : String.join(", ", summary)) + '.');
    }

    private String describe(Action action) {
        return switch (action) {
            case CREATE, UPDATE, DELETE -> dryRun ? "to " + action : action + "d";
            case VERIFY -> "to verify";
            case UNCHANGED -> "unchanged";
            case SKIP -> "skipped";
            case CONFLICT -> "in conflict";
            case FAIL -> "failed";
        };
    }

    private String text(Object field) {
        if (field instanceof ByteBuffer value) {
            return KeyResource.findText(value)
                    .filter(text -> showValues && !text.isEmpty())
                    .orElse("(" + value.remaining() + (value.remaining() == 1 ? " byte)" : " bytes)"));
        }
        return SecretRedactor.message(field.toString());
    }

    /** Returns the old and new lines of a field, without the lines with which both versions start or end. */
    private static List<String> difference(String name, String before, String after) {
        Deque<String> removed = lines(before);
        Deque<String> added = lines(after);
        if (!before.equals(after)) { // hidden values of the same size look equal
            while (!removed.isEmpty() && removed.getFirst().equals(added.peekFirst())) {
                removed.removeFirst();
                added.removeFirst();
            }
            while (!removed.isEmpty() && removed.getLast().equals(added.peekLast())) {
                removed.removeLast();
                added.removeLast();
            }
        }
        return Stream.concat(
                        removed.stream().map(line -> "  - " + name + ": " + line),
                        added.stream().map(line -> "  + " + name + ": " + line))
                .toList();
    }

    private static Deque<String> lines(String text) {
        return text.isEmpty() ? new ArrayDeque<>() : new ArrayDeque<>(List.of(text.split("\n", -1)));
    }
}
