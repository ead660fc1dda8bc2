package io.serviceregistry.cli.command.common;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.OwnPermissions;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a command is about to remove. The registry does not report them, so they are read immediately before the write, and a
 * concurrent change may be missing.
 *
 * @param noun the kind of object, in the singular
 * @param names the objects, or null if they could not be read
 */
public record DeletionPreview(String noun, @Nullable List<String> names) {

    /**
     * Reads the objects. A dry run fails if it cannot read all of them. A real run continues without a count, because a deletion needs no
     * read permission.
     *
     * @param needed the permission for reading all objects
     */
    public static DeletionPreview read(
            CliInvocationContext session, boolean dryRun, String noun, Rule needed, Supplier<Stream<String>> names) {
        try {
            if (new OwnPermissions(session.admin().call(AccessServiceGrpc.getWhoAmIMethod())).allows(needed)) {
                return new DeletionPreview(noun, names.get().toList());
            }
        } catch (RegistryException e) {
            // In an outage, the write would only wait for a second timeout.
            if (dryRun || (e instanceof UnavailableException && e.reason() != ErrorReason.OVERLOADED)) {
                throw e;
            }
        }
        if (dryRun) {
            throw new CliException(
                    CliExitCode.REFUSED, "PERMISSION_DENIED", "--dry-run needs the rule " + Rules.format(needed));
        }
        return new DeletionPreview(noun, null);
    }

    /** Adds the count to a command's JSON output. */
    public ObjectNode addCount(ObjectNode json) {
        return json.put(noun + "_count", names == null ? null : Integer.valueOf(names.size()));
    }

    /** Prints the result of a dry run: the objects, and then a summary. */
    public static void printDryRun(
            CliInvocationContext session, ObjectNode json, String summary, DeletionPreview... previews) {
        List<String> lines = new ArrayList<>();
        for (DeletionPreview preview : previews) {
            ArrayNode array = preview.addCount(json).putArray(preview.noun + 's');
            for (String name : Objects.requireNonNull(preview.names)) {
                array.add(name);
                lines.add(preview.noun + ' ' + name);
            }
        }
        lines.add("Dry run: " + summary);
        session.print(
                json.put("dry_run", true),
                lines.stream().map(TerminalEscaper::escape).toList());
    }

    @Override
    public String toString() {
        return names == null
                ? "an unknown number of " + noun + 's'
                : names.size() + " " + noun + (names.size() == 1 ? "" : "s");
    }
}
