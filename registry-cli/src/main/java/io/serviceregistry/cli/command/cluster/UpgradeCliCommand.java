package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import picocli.CommandLine.Command;

/** The {@code upgrade} commands. */
@Command(name = "upgrade", description = "Complete an upgrade of the nodes.")
public final class UpgradeCliCommand extends CommandGroup {
    @Command(
            name = "finalize",
            description = {
                "Finalize an upgrade before it does so by itself after a day.",
                "Takes a backup, and enables the features of the new version. Afterwards, no node can be rolled back.",
                "Every member must be running the new version."
            })
    public static final class Finalize extends CliCommand {
        @Override
        protected void execute() {
            int level = session.admin()
                    .call(AdminServiceGrpc.getFinalizeUpgradeMethod())
                    .getFeatureLevel();
            session.print(
                    WriteResultJson.empty().put("feature_level", level),
                    "The upgrade is finalized: the cluster is at feature level " + level);
        }
    }
}
