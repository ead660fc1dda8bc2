package io.serviceregistry.cli.command.lock;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.lock.SessionSummary;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
                "The locks pass on at once, but a holder that still runs notices only at its next renewal."
            })
    public static final class Close extends CliCommand {

        @Parameters(
                index = "0",
                paramLabel = "ID",
                description = "Numeric id of the session, as 'session list' prints it.")
        private long id;

        @Mixin
        private NamespaceOption namespace = new NamespaceOption();

        @Override
        protected void execute() {
            session.client().locks(namespace.value()).closeSession(id);
            session.print(
                    WriteResultJson.empty().put("namespace", namespace.value()).put("session_id", id),
                    "Closed session " + id);
        }
    }
}
