package io.serviceregistry.cli.command;

import io.serviceregistry.cli.cluster.AccessReport;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.AccessJson;
import io.serviceregistry.cli.output.AccessText;
import io.serviceregistry.cli.output.WriteJson;
import io.serviceregistry.client.AccessMode;
import io.serviceregistry.client.RegistryClient;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code access} commands, which turn the enforcement of access control on and off. */
@Command(name = "access", description = "Enable or disable access control.")
final class AccessCommand extends CommandGroup {
    /** Lists the recent callers that would be rejected if access control were enforced. */
    @Command(
            name = "check",
            description = {
                "List recent callers that access control would reject.",
                "Exits with 1 if there are any, or if the list may be incomplete."
            })
    static final class Check implements Callable<Integer> {
        private final Session session;

        @Mixin
        private WithinOption within = new WithinOption();

        Check(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            try (RegistryClient client = session.connect()) {
                AccessReport report = AccessReport.gather(client, session.allAddresses(), within.value());
                print(session, report);
                return (report.isSafeToClose() ? ExitCode.OK : ExitCode.FAILED).number();
            }
        }
    }

    /** Enforces access control (access mode {@code closed}). */
    @Command(name = "close", description = "Enforce access control, unless 'access check' fails.")
    static final class Close implements Callable<Integer> {
        private final Session session;

        @Option(names = "--force", description = "Skip the check, even if callers will be rejected.")
        private boolean force;

        @Mixin
        private WithinOption within = new WithinOption();

        Close(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            try (RegistryClient client = session.connect()) {
                if (!force) {
                    AccessReport report = AccessReport.gather(client, session.allAddresses(), within.value());
                    if (!report.isSafeToClose()) {
                        print(session, report);
                        throw new CliException(
                                ExitCode.FAILED,
                                "ACCESS_CHECK_FAILED",
                                "the access check failed, so nothing was changed; --within sets the period checked, and"
                                        + " --force skips the check");
                    }
                }
                return set(session, client, AccessMode.CLOSED);
            }
        }
    }

    /** Stops enforcing access control (access mode {@code open}). */
    @Command(
            name = "open",
            description = {
                "Stop enforcing access control.",
                "Any caller may then do everything except manage permissions. Requires that no node is"
                        + " configured with auth.mode: closed."
            })
    static final class Open implements Callable<Integer> {
        private final Session session;

        Open(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            try (RegistryClient client = session.connect()) {
                return set(session, client, AccessMode.OPEN);
            }
        }
    }

    private static void print(Session session, AccessReport report) {
        session.answer(
                AccessJson.check(report),
                () -> session.terminal()
                        .answer(AccessText.check(report, session.terminal().style())));
    }

    private static int set(Session session, RegistryClient client, AccessMode mode) {
        long revision = client.setAccessMode(mode).revision();
        String word = AccessText.word(mode);
        session.answer(
                WriteJson.empty().put("access", word).put("revision", revision),
                () -> session.terminal().answer("Access mode set to " + word + ": revision " + revision));
        return 0;
    }
}
