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
@Command(name = "access", description = "Close the registry to callers without rights, or open it.")
final class AccessCommand extends CommandGroup {
    /** Lists the recent callers that would be rejected if access control were enforced. */
    @Command(
            name = "check",
            description = {
                "List the callers whom a closed registry refuses.",
                "Exit code 1 when there is one, or when not all callers are known."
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
    @Command(name = "close", description = "Ask all callers for rights from now on, unless 'access check' fails.")
    static final class Close implements Callable<Integer> {
        private final Session session;

        @Option(names = "--force", description = "Whoever may be refused.")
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
                                "nothing was changed; calls count for the time of --within, and --force closes it all the same");
                    }
                }
                return set(session, client, AccessMode.CLOSED);
            }
        }
    }

    /** Stops enforcing access control (access mode {@code open}). */
    @Command(
            name = "open",
            description = "Let everybody do everything but manage rights. No node may have auth.mode: closed.")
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
                () -> session.terminal().answer("The registry is " + word + ": revision " + revision));
        return 0;
    }
}
