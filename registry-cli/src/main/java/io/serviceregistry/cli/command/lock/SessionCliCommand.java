package io.serviceregistry.cli.command.lock;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.DeletionPreview;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.client.lock.LockHolder;
import io.serviceregistry.client.lock.SessionSummary;
import io.serviceregistry.proto.v1.Verb;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code session} commands, which let an operator inspect and end the sessions of any client. */
@Command(name = "session", description = "List or close the sessions that own locks and ephemeral keys.")
public final class SessionCliCommand extends CommandGroup {

    @Command(name = "list", description = "List the open sessions.")
    public static final class ListAll extends CliCommand {

        @Mixin
        private NamespaceOption namespace = new NamespaceOption();

        @Override
        protected void execute() {
            ObjectNode json = WriteResultJson.empty().put("namespace", namespace.value());
            ArrayNode sessions = json.putArray("sessions");
            TextTable table = new TextTable("SESSION", "NAME", "TTL");
            for (SessionSummary open : session.client().locks(namespace.value()).listSessions()) {
                boolean unlimited = open.ttl().isZero();
                sessions.addObject()
                        .put("session_id", open.id())
                        .put("name", open.name())
                        .put("ttl_millis", unlimited ? null : open.ttl().toMillis());
                table.row(open.id(), open.name(), unlimited ? "none" : HumanDuration.format(open.ttl()));
            }
            session.print(json, () -> session.terminal().print(table));
        }
    }

    @Command(
            name = "close",
            description = {
                "End a session, release its locks and delete its ephemeral keys.",
                "The locks pass on when their holder has noticed the loss, or at the latest after the TTL."
            })
    public static final class Close extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "ID",
                description = "Numeric id of the session, as 'session list' prints it.")
        private long id;

        @Option(names = "--dry-run", description = "List the session's locks and keys, and leave it open.")
        private boolean dryRun;

        @Mixin
        private NamespaceOption namespace = new NamespaceOption();

        @Override
        protected void execute() {
            LockClient client = session.client().locks(namespace.value());
            DeletionPreview locks = preview(
                    "lock",
                    Verb.VERB_LOCK,
                    () -> client.listHolders("").stream()
                            .filter(holder -> holder.sessionId() == id)
                            .map(LockHolder::name));
            DeletionPreview keys = preview(
                    "key",
                    Verb.VERB_KV_READ,
                    () -> new LiveResourceReader(session.client())
                            .readableKeys(namespace.value()).stream()
                                    .filter(resource -> resource instanceof KeyResource key
                                            && key.entry().sessionId() == id)
                                    .map(resource -> resource.id().name()));
            ObjectNode json =
                    WriteResultJson.empty().put("namespace", namespace.value()).put("session_id", id);
            String subject = "session " + id + " with " + locks + " and " + keys;
            if (!dryRun) {
                client.closeSession(id);
                session.print(keys.addCount(locks.addCount(json)), "Closed " + subject);
            } else if (client.listSessions().stream().anyMatch(open -> open.id() == id)) {
                DeletionPreview.printDryRun(session, json, "would close " + subject, locks, keys);
            } else {
                throw new CliException(
                        CliExitCode.NOT_FOUND,
                        "SESSION_NOT_FOUND",
                        "no session " + id + " in namespace " + namespace.value());
            }
        }

        private DeletionPreview preview(String noun, Verb verb, Supplier<Stream<String>> names) {
            return DeletionPreview.read(session, dryRun, noun, Rules.of(Set.of(verb), namespace.value(), "*"), names);
        }
    }
}
