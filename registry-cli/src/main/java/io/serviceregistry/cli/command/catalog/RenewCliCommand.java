package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.InstanceArguments;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.Renewals;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code renew} command, which renews the lease of an instance once. */
@Command(name = "renew", description = "Renew the lease of an instance once.")
public final class RenewCliCommand extends CliCommand {

    @Mixin
    private InstanceArguments instance = new InstanceArguments();

    @Option(
            names = "--lease",
            paramLabel = "N",
            description = "Id of the lease to renew. Default: the instance's current lease.")
    private @Nullable Long lease;

    @Override
    protected void execute() {
        long leaseId = lease != null
                ? lease
                : session.client().getInstance(instance.key()).instance().leaseId();
        Renewals renewals = session.client().renew(instance.key().namespace(), List.of(leaseId));
        RenewalStatus status = renewals.outcomes().getOrDefault(leaseId, RenewalStatus.UNRECOGNIZED);
        throwUnlessRenewed(leaseId, status);
        session.print(
                WriteResultJson.of(instance.key())
                        .put("lease_id", leaseId)
                        .put("status", status.name())
                        .put("revision", renewals.header().revision()),
                (status == RenewalStatus.RECOVERED ? "Recovered " : "Renewed ") + instance.key()
                        + ": lease " + leaseId
                        + (status == RenewalStatus.RECOVERED ? ", which had expired" : ""));
    }

    private void throwUnlessRenewed(long leaseId, RenewalStatus status) {
        switch (status) {
            case RENEWED, RECOVERED -> {}
            case REPLACED ->
                throw new CliException(
                        CliExitCode.FENCED,
                        "LEASE_REPLACED",
                        "lease " + leaseId + " of " + instance.key() + " was replaced by a newer registration");
            case UNKNOWN ->
                throw new CliException(
                        CliExitCode.NOT_FOUND,
                        "LEASE_UNKNOWN",
                        "lease " + leaseId + " of " + instance.key() + " is unknown: it was removed or never granted");
            case DENIED ->
                throw new CliException(
                        CliExitCode.REFUSED,
                        "PERMISSION_DENIED",
                        "the caller lacks REGISTER on the service of lease " + leaseId);
            case UNRECOGNIZED ->
                throw new CliException(
                        CliExitCode.FAILED,
                        "UNRECOGNIZED",
                        "the registry returned a renewal status that this version of registryctl does not recognize");
        }
    }
}
