package io.serviceregistry.cli.command;

import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ErrorReport;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.InstanceText;
import io.serviceregistry.cli.output.WriteJson;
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
final class KeptAlive {
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10); // the usual grace period of container runtimes

    private final Session session;
    private final InstanceSpec spec;
    private final boolean ifAbsent;
    private final CompletableFuture<RegistrationState> ended = new CompletableFuture<>();

    private volatile @Nullable Process command;
    private volatile boolean leaving;

    KeptAlive(Session session, InstanceSpec spec, boolean ifAbsent) {
        this.session = session;
        this.spec = spec;
        this.ifAbsent = ifAbsent;
    }

    /** Registers the instance, runs the child command if there is one, waits until the run ends, and returns the exit code. */
    int run(List<String> program) {
        // the shutdown hook below deregisters instead
        RegistrationOptions options = new RegistrationOptions(ifAbsent, true, new Narrator()).keptOnExit();
        try (RegistryClient client = session.connectForLong();
                Registration registration = client.keepRegistered(spec, options)) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(registration), "leave"));
            tell(registration.awaitRegistered(session.options().timeout()));
            if (program.isEmpty()) {
                return failed(ended.join());
            }
            Process started = start(program);
            command = started;
            if (leaving) {
                stop(started); // the signal arrived before the child had started
            }
            CompletableFuture.anyOf(started.onExit(), ended).join();
            if (started.isAlive()) {
                stop(started);
                return failed(ended.join());
            }
            return started.exitValue();
        }
    }

    /** Shutdown hook. Stops the child command first, so that it can finish its work while it is still registered. */
    private void leave(Registration registration) {
        leaving = true;
        Process running = command;
        if (running != null) {
            stop(running);
        }
        registration.close();
        // Wait until the listener has printed the final state of the registration.
        ended.completeOnTimeout(registration.state(), 1, TimeUnit.SECONDS).join();
    }

    private Process start(List<String> program) {
        ProcessBuilder command = new ProcessBuilder(program).inheritIO();
        command.environment().remove("LC_ALL"); // the launcher may have set it for this JVM only
        session.locale().ifPresent(locale -> command.environment().put("LC_ALL", locale));
        try {
            return command.start();
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "COMMAND_NOT_STARTED", String.valueOf(e.getMessage()));
        }
    }

    private static void stop(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private int failed(RegistrationState state) {
        if (state instanceof RegistrationState.Rejected rejected) {
            throw rejected.cause();
        }
        if (state instanceof RegistrationState.Fenced) {
            throw new CliException(
                    ExitCode.FENCED, "LEASE_REPLACED", "a newer registration replaced " + spec.key() + "; exiting");
        }
        return ExitCode.OK.number();
    }

    private void tell(RegistrationState.Registered registered) {
        session.answer(
                WriteJson.registered(spec, registered.leaseId(), registered.revision()),
                () -> session.terminal()
                        .answer("Registered " + spec.key() + ": lease " + registered.leaseId() + ", revision "
                                + registered.revision() + "; " + InstanceText.ttl(spec.lease()) + "; kept alive"));
    }

    /** Prints the registration's state changes to standard error, because the child command may be using standard output. */
    private final class Narrator implements RegistrationListener {
        private boolean wasRegistered; // until then, a rejection is reported as the command's error
        private boolean refused;

        @Override
        public void refused(AccessRefusedException refusal) {
            refused = true;
            if (wasRegistered) {
                say(ErrorReport.of(refusal).message() + "; retrying");
            }
        }

        @Override
        public void stateChanged(RegistrationState previous, RegistrationState current) {
            if (current instanceof RegistrationState.Registered) {
                wasRegistered = true;
                refused = false;
            }
            if (current instanceof RegistrationState.Unreachable && !refused) {
                say("no node responds to renewals; retrying");
            } else if (current instanceof RegistrationState.Registering
                    && !(previous instanceof RegistrationState.Registering)) {
                say("the lease is no longer known; registering again");
            } else if (current instanceof RegistrationState.Registered registered
                    && previous instanceof RegistrationState.Unreachable) {
                say("renewals succeed again, lease " + registered.leaseId());
            }
            if (current.isFinal()) {
                ended.complete(current);
            }
        }

        @Override
        public void recovered(long leaseId) {
            say("lease " + leaseId + " had expired and is active again");
        }

        @Override
        public void deregistered(long revision) {
            say("deregistered, revision " + revision);
        }

        private void say(String what) {
            session.terminal().notice("registryctl: " + spec.key() + ": " + what);
        }
    }
}
