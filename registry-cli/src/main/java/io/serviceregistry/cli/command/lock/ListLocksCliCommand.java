package io.serviceregistry.cli.command.lock;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.lock.LockHolder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code locks} command, which lists the held locks. */
@Command(name = "locks", description = "List the held locks, with their holders and fencing tokens.")
public final class ListLocksCliCommand extends CliCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "List only locks whose names start with this text.")
    private String prefix = "";

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected void execute() {
        ObjectNode json = WriteResultJson.empty().put("namespace", namespace.value());
        ArrayNode locks = json.putArray("locks");
        TextTable table = new TextTable("LOCK", "TOKEN", "SESSION", "WAITERS", "VALUE");
        for (LockHolder holder : session.client().locks(namespace.value()).listHolders(prefix)) {
            locks.addObject()
                    .put("name", holder.name())
                    .put("token", holder.token())
                    .put("session_id", holder.sessionId())
                    .put("waiters", holder.waiters())
                    .put("value", holder.value());
            table.row(holder.name(), holder.token(), holder.sessionId(), holder.waiters(), holder.value());
        }
        session.print(json, () -> session.terminal().print(table));
    }
}
