package io.serviceregistry.cli.command.backup;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.ResumeLocksRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code backup resume-locks} command. */
@Command(
        name = "resume-locks",
        description = {
            "Let a restored or recovered cluster grant locks early.",
            "'registryctl status' shows why locks are suspended."
        })
public final class ResumeLocksCommand extends CliCommand {
    @Option(names = "--skip-wait", description = "Confirm that all lock holders from before the restore have stopped.")
    private boolean skipWait;

    @Option(
            names = "--skip-remotes",
            description = "Confirm that the remotes that have not reported took over no namespace of this cluster.")
    private boolean skipRemotes;

    @Option(
            names = "--reclaim",
            paramLabel = "NAMESPACE",
            description = "Confirm that this suspended namespace has not moved to another cluster.")
    private String reclaim = "";

    @Override
    protected void execute() {
        if (!skipWait && !skipRemotes && reclaim.isEmpty()) {
            throw new CliException(CliExitCode.USAGE, "USAGE", "give --skip-wait, --skip-remotes or --reclaim");
        }
        var request = ResumeLocksRequest.newBuilder()
                .setSkipWait(skipWait)
                .setSkipRemotes(skipRemotes)
                .setReclaimNamespace(reclaim)
                .build();
        boolean changed = !session.admin()
                .call(LockServiceGrpc.getResumeLocksMethod(), request)
                .getUnchanged();
        session.print(
                WriteResultJson.empty()
                        .put("skip_wait", skipWait)
                        .put("skip_remotes", skipRemotes)
                        .put("reclaim", reclaim)
                        .put("unchanged", !changed),
                (changed ? "Confirmed." : "Nothing changed: the cluster was not waiting for this.")
                        + " 'registryctl status' shows whether locks are suspended for another reason.");
    }
}
