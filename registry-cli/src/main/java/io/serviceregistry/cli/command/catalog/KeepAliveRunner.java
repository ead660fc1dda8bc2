package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.InstanceFormatter;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code register --keep-alive}: keeps an instance registered until this process or its child command exits.
 *
 * <p>The run ends if the child command exits, if the registration is permanently lost (replaced by a newer one, or rejected), or if this
 * process receives a signal. In the last two cases the child gets SIGTERM and a grace period. The instance is deregistered last, by lease
 * id, so a newer registration is not affected.
 */
final class KeepAliveRunner {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10); // the usual grace period of container runtimes

    private final CliInvocationContext session;
    private final InstanceSpec spec;
    private final boolean ifAbsent;
    private final CompletableFuture<RegistrationState> finalState = new CompletableFuture<>();

    private volatile @Nullable Process command;
    private volatile boolean shuttingDown;

    KeepAliveRunner(CliInvocationContext session, InstanceSpec spec, boolean ifAbsent) {
        this.session = session;
        this.spec = spec;
        this.ifAbsent = ifAbsent;
    }

    /** Registers the instance, runs the child command if there is one, waits until the run ends, and returns the exit code. */
    int run(List<String> program) {
        // the shutdown hook below deregisters instead
        RegistrationOptions options = new RegistrationOptions(ifAbsent, true, new LoggingListener()).keptOnExit();
        try (RegistryClient client = session.connectLongLived();
                Registration registration = client.keepRegistered(spec, options)) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> onShutdown(registration), "leave"));
            printRegistered(registration.awaitRegistered(session.options().timeout()));
            if (program.isEmpty()) {
                return exitCodeOf(finalState.join());
            }
            Process started = start(program);
            command = started;
            if (shuttingDown) {
                stop(started); // the signal arrived before the child had started
            }
            CompletableFuture.anyOf(started.onExit(), finalState).join();
            if (started.isAlive()) {
                stop(started);
                return exitCodeOf(finalState.join());
            }
            return started.exitValue();
        }
    }

    /** Shutdown hook. Stops the child command first, so that it can finish its work while it is still registered. */
    private void onShutdown(Registration registration) {
        shuttingDown = true;
        Process running = command;
        if (running != null) {
            stop(running);
        }
        registration.close();
        // Wait until the listener has printed the final state of the registration.
        finalState.completeOnTimeout(registration.state(), 1, TimeUnit.SECONDS).join();
    }

    private Process start(List<String> program) {
        ProcessBuilder command = new ProcessBuilder(program).inheritIO();
        command.environment().remove("LC_ALL"); // the launcher may have set it for this JVM only
        session.locale().ifPresent(locale -> command.environment().put("LC_ALL", locale));
        try {
            return command.start();
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "COMMAND_NOT_STARTED", String.valueOf(e.getMessage()));
        }
    }

    private static void stop(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private int exitCodeOf(RegistrationState state) {
        if (state instanceof RegistrationState.Rejected rejected) {
            throw rejected.cause();
        }
        if (state instanceof RegistrationState.Fenced) {
            throw new CliException(
                    CliExitCode.FENCED, "LEASE_REPLACED", "a newer registration replaced " + spec.key() + "; exiting");
        }
        return CliExitCode.OK.number();
    }

    private void printRegistered(RegistrationState.Registered registered) {
        session.print(
                WriteResultJson.registered(spec, registered.leaseId(), registered.revision()),
                "Registered " + spec.key() + ": lease " + registered.leaseId() + ", revision " + registered.revision()
                        + "; " + InstanceFormatter.ttl(spec.lease()) + "; kept alive");
    }

    /** Prints the registration's state changes to standard error, because the child command may be using standard output. */
    private final class LoggingListener implements RegistrationListener {
        private boolean wasRegistered; // until then, a rejection is reported as the command's error
        private boolean refused;

        @Override
        public void refused(AccessRefusedException refusal) {
            refused = true;
            if (wasRegistered) {
                log(CliErrorReport.of(refusal).message() + "; retrying");
            }
        }

        @Override
        public void stateChanged(RegistrationState previous, RegistrationState current) {
            if (current instanceof RegistrationState.Registered) {
                wasRegistered = true;
                refused = false;
            }
            if (current instanceof RegistrationState.Unreachable && !refused) {
                log("no node responds to renewals; retrying");
            } else if (current instanceof RegistrationState.Registering
                    && !(previous instanceof RegistrationState.Registering)) {
                log("the lease is no longer known; registering again");
            } else if (current instanceof RegistrationState.Registered registered
                    && previous instanceof RegistrationState.Unreachable) {
                log("renewals succeed again, lease " + registered.leaseId());
            }
            if (current.isFinal()) {
                finalState.complete(current);
            }
        }

        @Override
        public void recovered(long leaseId) {
            log("lease " + leaseId + " had expired and is active again");
        }

        @Override
        public void deregistered(long revision) {
            log("deregistered, revision " + revision);
        }

        private void log(String message) {
            session.terminal().notice("registryctl: " + spec.key() + ": " + message);
        }
    }
}
