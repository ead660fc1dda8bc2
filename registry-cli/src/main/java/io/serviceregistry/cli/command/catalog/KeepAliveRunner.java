package io.serviceregistry.cli.command.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.job.GuardedProcessTree;
import io.serviceregistry.cli.command.job.JobSignal;
import io.serviceregistry.cli.command.job.WrappedJob;
import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.outcome.ProcessExitCodes;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.InstanceFormatter;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.grpc.EndpointUri;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code register --keep-alive}: keeps an instance registered until this process or its child command exits.
 *
 * <p>The run ends if the child command exits, if the registration is permanently lost (replaced by a newer one, or rejected), or if this
 * process receives SIGTERM, SIGINT or SIGHUP. In the last two cases the child gets SIGTERM and a grace period. Other signals are forwarded.
 * The instance is deregistered last, by lease id, so a newer registration is not affected.
 *
 * <p>The deregistration reports a crash if the child cannot start, if it fails without having been asked to stop, or if the crash file
 * has a reason.
 *
 * <p>The instance of a child that serves a port is STARTING until the port is open, and DRAINING before the child gets SIGTERM.
 */
final class KeepAliveRunner {
    /** Longest wait for the registry to confirm DRAINING. It covers an election, and an outage must not prevent the stop. */
    private static final Duration MAX_STATUS_WAIT = Duration.ofSeconds(3);

    /** Covers the longest reason that the registry keeps. */
    private static final int MAX_CRASH_FILE_BYTES = 1_024;

    private final CliInvocationContext session;
    private final InstanceSpec spec;
    private final boolean ifAbsent;
    private final Optional<EndpointUri> awaitedEndpoint;
    private final Duration drain;
    private final @Nullable Path crashFile;
    private final CompletableFuture<RegistrationState> finalState = new CompletableFuture<>();
    private final CompletableFuture<JobSignal> stopSignal = new CompletableFuture<>();
    private final CompletableFuture<JobSignal> repeatedSignal = new CompletableFuture<>();

    /** The last stop signal that the child has received from another sender, or null. */
    private volatile @Nullable JobSignal deliveredSignal;

    KeepAliveRunner(
            CliInvocationContext session,
            InstanceSpec spec,
            boolean ifAbsent,
            boolean checkPort,
            Duration drain,
            @Nullable Path crashFile) {
        this.session = session;
        this.spec = spec;
        this.ifAbsent = ifAbsent;
        this.awaitedEndpoint = checkPort ? PortReadiness.findEndpoint(spec) : Optional.empty();
        this.drain = drain;
        this.crashFile = crashFile;
    }

    /** Registers the instance, runs the child command if there is one, waits until the run ends, and returns the exit code. */
    int run(List<String> program) throws IOException {
        session.terminal().neverBlock();
        // Closing the registration deregisters, so the client's shutdown hook is not needed.
        RegistrationOptions options = new RegistrationOptions(ifAbsent, true, new LoggingListener()).keptOnExit();
        try (RegistryClient client = session.connectLongLived()) {
            WrappedJob job = WrappedJob.prepare(session, this::onSignal);
            InstanceSpec initial = awaitedEndpoint.isPresent() ? spec.withStatus(ReportedStatus.STARTING) : spec;
            try (Registration registration = client.keepRegistered(initial, options)) {
                int exitCode = runRegistered(registration, job, program);
                readCrashFile().ifPresent(reason -> reportCrash(registration, reason));
                return exitCode;
            } finally {
                // Wait until the listener has printed the final state of the registration.
                awaitAny(Duration.ofSeconds(1), finalState);
            }
        }
    }

    private int runRegistered(Registration registration, WrappedJob job, List<String> program) throws IOException {
        try {
            printRegistered(registration.awaitRegistered(session.options().timeout()));
            return program.isEmpty() ? exitCodeOf(finalState.get()) : supervise(registration, job, program);
        } catch (RegistryException e) {
            return job.findExitSignal().orElseThrow(() -> e).exitCode(); // a signal interrupts the wait
        } catch (InterruptedException | ExecutionException e) {
            return job.findExitSignal()
                    .orElseThrow(() -> new IllegalStateException(e))
                    .exitCode();
        }
    }

    private int supervise(Registration registration, WrappedJob job, List<String> program) throws IOException {
        try (GuardedProcessTree processes = new GuardedProcessTree(session.terminal())) {
            CompletableFuture<Integer> exitCode = start(registration, job, processes, program);
            CompletableFuture<?> end = CompletableFuture.anyOf(exitCode, finalState, stopSignal);
            boolean offered = awaitedEndpoint.isEmpty() || offerWhenReady(registration, awaitedEndpoint.get(), end);
            end.join();
            boolean exitedByItself = exitCode.isDone();
            if (!exitedByItself) {
                if (offered && !spec.endpoints().isEmpty() && !finalState.isDone()) {
                    drain(registration, exitCode);
                }
                stop(processes, exitCode);
            }
            processes.detach();
            if (stopSignal.isDone()) {
                return stopSignal.join().exitCode();
            }
            if (!exitedByItself) {
                return exitCodeOf(finalState.join());
            }
            int code = exitCode.join();
            // Many programs survive SIGQUIT, so it explains only its own exit code.
            boolean quit =
                    code == JobSignal.QUIT.exitCode() && job.findExitSignal().equals(Optional.of(JobSignal.QUIT));
            if (!ProcessExitCodes.isOrderly(code) && !quit) {
                reportCrash(registration, ProcessExitCodes.describe(code));
            }
            return code;
        }
    }

    private CompletableFuture<Integer> start(
            Registration registration, WrappedJob job, GuardedProcessTree processes, List<String> program) {
        try {
            CompletableFuture<Integer> exitCode = job.start(processes, program, Map.of());
            if (exitCode.isDone()) {
                job.findExitSignal().ifPresent(stopSignal::complete); // the signal has prevented the start
            }
            return exitCode;
        } catch (CliException e) {
            reportCrash(registration, "the command could not be started");
            throw e;
        }
    }

    /** Returns the text of the crash file, or empty if there is none. */
    private Optional<String> readCrashFile() {
        if (crashFile == null || !Files.isRegularFile(crashFile)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(crashFile)) {
            return Optional.of(new String(in.readNBytes(MAX_CRASH_FILE_BYTES), UTF_8).strip())
                    .filter(text -> !text.isEmpty());
        } catch (IOException e) {
            log("cannot read " + crashFile + "; reporting a planned stop");
            return Optional.empty();
        }
    }

    private void reportCrash(Registration registration, String reason) {
        if (!registration.state().isFinal()) {
            log("crashed: " + TerminalEscaper.escape(reason));
            if (!registration.closeAsCrashed(reason)) {
                log("the registry has not recorded the crash");
            }
        }
    }

    /** Reports UP once the port is open. Returns false if the run ends first. */
    private boolean offerWhenReady(Registration registration, EndpointUri endpoint, CompletableFuture<?> end) {
        // In the background, because a slow DNS lookup must not delay a stop.
        CompletableFuture<Void> ready = CompletableFuture.runAsync(() -> {
            try {
                new PortReadiness(session.clock(), PortReadiness::connect, this::log).await(endpoint, end::isDone);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        CompletableFuture.anyOf(ready, end).join();
        if (end.isDone()) {
            return false;
        }
        var unused = registration.updateStatus(ReportedStatus.UP); // retried until the registration ends
        return true;
    }

    /** Reports DRAINING, and gives callers time to notice it, unless the child is already stopping. */
    private void drain(Registration registration, CompletableFuture<Integer> exitCode) {
        CompletableFuture<Void> reported =
                registration.updateStatus(ReportedStatus.DRAINING).exceptionally(ended -> null);
        if (deliveredSignal != null) {
            return;
        }
        if (awaitAny(MAX_STATUS_WAIT, reported, exitCode, repeatedSignal)) {
            awaitAny(drain, exitCode, repeatedSignal);
        } else {
            log("the registry has not confirmed DRAINING; stopping the command anyway");
        }
    }

    private void onSignal(GuardedProcessTree processes, JobSignal signal, boolean delivered) {
        if (signal == JobSignal.TERM || signal == JobSignal.INT || signal == JobSignal.HUP) {
            if (delivered) {
                deliveredSignal = signal;
            }
            if (!stopSignal.complete(signal)) {
                repeatedSignal.complete(signal);
            }
        } else if (!delivered) {
            processes.signalChild(signal);
        }
    }

    /** Stops the child. It gets a grace period after each signal, because many programs skip their clean-up at a second one. */
    private void stop(GuardedProcessTree processes, CompletableFuture<Integer> exitCode) {
        JobSignal delivered = deliveredSignal;
        if (delivered != null && awaitExit(exitCode)) {
            return;
        }
        if (delivered != JobSignal.TERM) {
            processes.signalChild(JobSignal.TERM);
            if (awaitExit(exitCode)) {
                return;
            }
        }
        processes.kill("the command did not exit within " + WrappedJob.STOP_TIMEOUT.toSeconds() + "s of SIGTERM");
    }

    private static boolean awaitExit(CompletableFuture<Integer> exitCode) {
        return awaitAny(WrappedJob.STOP_TIMEOUT, exitCode);
    }

    /** Returns true if one of the events occurs within the timeout. */
    private static boolean awaitAny(Duration timeout, CompletableFuture<?>... events) {
        return CompletableFuture.anyOf(events)
                .thenApply(event -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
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
        session.terminal().flush(); // before the output of the child
    }

    private void log(String message) {
        session.terminal().notice("registryctl: " + spec.key() + ": " + message);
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
            if (current.isFinal() || current instanceof RegistrationState.Fenced) {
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
    }
}
