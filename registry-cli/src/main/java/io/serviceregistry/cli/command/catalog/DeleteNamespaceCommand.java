package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.BulkWrites;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.MessageJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DeleteNamespaceRequest;
import io.serviceregistry.proto.v1.DeleteNamespaceResponse;
import io.serviceregistry.proto.v1.NamespaceContents;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code namespaces delete} command, which shows what a namespace stores, and then has the cluster remove it part by part. */
@Command(
        name = "delete",
        description = {
            "Delete everything that a namespace stores, its history and quota, and the access rules that name it.",
            "Fails while it has live instances or sessions. If it is interrupted, run it again."
        })
public final class DeleteNamespaceCommand extends CliCommand {
    private static final int MAX_NAMED = 5;

    @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Namespace to delete.")
    private String namespace = "";

    @Option(
            names = "--force",
            description =
                    "Delete it although it has live clients. It stays closed to them until you run 'quota clear'.")
    private boolean force;

    @Mixin
    private DeletionGuard guard = new DeletionGuard();

    @Override
    protected void execute() {
        DeleteNamespaceResponse response = send(true);
        NamespaceContents contents = response.getContents();
        boolean blocked = contents.getLiveClients() > 0 && !force;
        List<String> lines = describe(contents);
        if (guard.isDryRun()) {
            lines.add(
                    "Dry run: nothing was changed." + (blocked ? " Stop the live clients first, or add --force." : ""));
        } else if (blocked) {
            throw new CliException(
                    CliExitCode.FAILED,
                    ErrorReason.NAMESPACE_IN_USE.name(),
                    "the namespace " + namespace + " has live clients: " + liveClients(contents)
                            + "; stop them, or add --force");
        } else {
            guard.confirm(session, lines, "Delete the namespace " + namespace + '?');
            if (!guard.isConfirmed()) {
                lines.clear(); // the question has shown them
            }
            do {
                response = BulkWrites.throttled(session.clock(), () -> send(false));
            } while (response.getMore());
            lines.add("Deleted the namespace " + namespace + '.');
            if (force) {
                lines.add("It stays closed, so that its clients cannot return. To open it, run: "
                        + session.suggestForSameCluster("quota clear " + namespace));
            }
        }
        ObjectNode json = WriteResultJson.empty()
                .put("namespace", namespace)
                .put("dry_run", guard.isDryRun())
                .put("revision", response.getHeader().getRevision());
        session.print(json.set("contents", MessageJson.of(contents)), lines);
    }

    /** Does not follow a redirect to another home, whose data the operator may not mean. */
    private DeleteNamespaceResponse send(boolean preview) {
        var request = DeleteNamespaceRequest.newBuilder()
                .setNamespace(namespace)
                .setForce(force)
                .setDryRun(preview)
                .build();
        return session.admin().call(AdminServiceGrpc.getDeleteNamespaceMethod(), request);
    }

    private static List<String> describe(NamespaceContents contents) {
        List<String> lines = new ArrayList<>();
        count(lines, "services", contents.getServices());
        count(lines, "instances", contents.getInstances());
        count(lines, "Consul nodes", contents.getConsulNodes());
        count(lines, "overrides", contents.getOverrides());
        count(lines, "keys", contents.getKeys());
        count(lines, "sessions", contents.getSessions());
        count(lines, "history records", contents.getHistoryRecords());
        count(lines, "quotas", contents.getQuota() || contents.getClosed() ? 1 : 0);
        contents.getRevokedGrantsList().forEach(grant -> lines.add(line("revoke", grant)));
        contents.getRemovedRulesList().forEach(rule -> lines.add(line("remove rule", rule)));
        contents.getKeptRulesList().forEach(rule -> lines.add(line("keep rule", rule)));
        contents.getKeptDrainsList().forEach(drain -> lines.add(line("keep exception", "in the drain of " + drain)));
        contents.getKeptLinksList().forEach(remote -> lines.add(line("keep mirror of", remote)));
        if (contents.getLiveClients() > 0) {
            lines.add(line("live clients", liveClients(contents)));
        }
        return lines;
    }

    private static String liveClients(NamespaceContents contents) {
        List<String> names =
                contents.getLiveClientNamesList().stream().limit(MAX_NAMED).toList();
        int unnamed = contents.getLiveClients() - names.size();
        return String.join(", ", names) + (unnamed > 0 ? " and " + unnamed + " more" : "");
    }

    private static void count(List<String> lines, String label, int count) {
        if (count > 0) {
            lines.add(line(label, Integer.toString(count)));
        }
    }

    private static String line(String label, String value) {
        return TerminalEscaper.escape("%-16s %s".formatted(label, value));
    }
}
