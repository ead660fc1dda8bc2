package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.cluster.MissingPermissionsReport;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.AccessCheckWindowOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.AccessControlJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code access} commands, which turn the enforcement of access control on and off. */
@Command(name = "access", description = "Enable or disable access control.")
public final class AccessControlCliCommand extends CommandGroup {
    @Command(
            name = "check",
            description = {
                "List recent callers that access control would reject.",
                "Exits with 1 if there are any, or if the list may be incomplete."
            })
    public static final class Check extends CliCommand {

        @Mixin
        private AccessCheckWindowOption within = new AccessCheckWindowOption();

        @Override
        protected void execute() {
            MissingPermissionsReport report =
                    MissingPermissionsReport.gather(session.admin(), session.allAddresses(), within.value());
            print(session, report);
            exitWith((report.isSafeToEnforce() ? CliExitCode.OK : CliExitCode.FAILED).number());
        }
    }

    @Command(name = "close", description = "Enforce access control, unless 'access check' fails.")
    public static final class Close extends CliCommand {

        @Option(names = "--force", description = "Skip the check, even if callers will be rejected.")
        private boolean force;

        @Mixin
        private AccessCheckWindowOption within = new AccessCheckWindowOption();

        @Override
        protected void execute() {
            if (!force) {
                MissingPermissionsReport report =
                        MissingPermissionsReport.gather(session.admin(), session.allAddresses(), within.value());
                if (!report.isSafeToEnforce()) {
                    print(session, report);
                    throw new CliException(
                            CliExitCode.FAILED,
                            "ACCESS_CHECK_FAILED",
                            "the access check failed, so nothing was changed; --within sets the period checked, and"
                                    + " --force skips the check");
                }
            }
            set(session, AccessMode.ACCESS_MODE_CLOSED);
        }
    }

    @Command(
            name = "open",
            description = {
                "Stop enforcing access control.",
                "Any caller may then do everything except manage permissions. Requires that no node is"
                        + " configured with auth.mode: closed."
            })
    public static final class Open extends CliCommand {

        @Override
        protected void execute() {
            set(session, AccessMode.ACCESS_MODE_OPEN);
        }
    }

    private static void print(CliInvocationContext session, MissingPermissionsReport report) {
        session.print(AccessControlJson.check(report), AccessControlFormatter.check(report, session.style()));
    }

    private static void set(CliInvocationContext session, AccessMode mode) {
        var request = SetAccessModeRequest.newBuilder().setMode(mode).build();
        long revision = session.admin()
                .call(AccessServiceGrpc.getSetAccessModeMethod(), request)
                .getHeader()
                .getRevision();
        String word = EnumNames.lowerCase(mode);
        session.print(
                WriteResultJson.empty().put("access", word).put("revision", revision),
                "Access mode set to " + word + ": revision " + revision);
    }
}
