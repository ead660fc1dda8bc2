package io.serviceregistry.cli.command.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.cli.time.CliClock;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Starts the job through {@code bin/job-wrapper.sh}, which describes the processes and their protocol. */
final class ShellJobLauncher implements JobLauncher {
    /** Delay of a signal. systemd and timeout(1) signal the main process first, and the other processes right afterwards. */
    private static final long SETTLE_MILLIS = 50;

    /** Maximum time between the reports of one signal by the witness and by the launcher. */
    private static final Duration MAX_REPORT_GAP = Duration.ofSeconds(2);

    private static final long LIVENESS_INTERVAL_MILLIS = 200;
    private static final long START_TIMEOUT_SECONDS = 60;
    private static final long NO_PID = 0;

    private final long launcherPid;
    private final BufferedReader events;
    private final OutputStream requests;
    private final CliClock clock;
    private final ThreadFactory threads = new DefaultThreadFactory("job-signals", true);
    private final ScheduledExecutorService dispatcher = Executors.newSingleThreadScheduledExecutor(threads);
    private final CompletableFuture<Long> pid = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

    /** The signals that are being delayed. As in the kernel, a signal is merged with a pending one of its kind. */
    private final Set<JobSignal> pending = ConcurrentHashMap.newKeySet();

    private final Map<JobSignal, Long> witnessedNanos = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Boolean> synced = new CompletableFuture<>();

    /** Connects to the launcher. {@code description} has its pid, and the file descriptors of the events and the requests. */
    ShellJobLauncher(String description, CliClock clock) throws IOException {
        String[] parts = description.split(",", -1);
        this.launcherPid = Long.parseLong(parts[0]);
        // A channel is interruptible. Channels.newReader would block until its buffer is full.
        FileChannel pipe = FileChannel.open(Path.of("/proc/self/fd", parts[1]));
        this.events = new BufferedReader(new InputStreamReader(Channels.newInputStream(pipe), UTF_8));
        this.requests = new FileOutputStream("/proc/self/fd/" + parts[2]);
        this.clock = clock;
    }

    @Override
    public void listen(Listener listener) {
        Thread reader = threads.newThread(() -> readEvents(listener));
        // An exiting JVM waits 300 ms for a thread that is blocked in a system call.
        Runtime.getRuntime().addShutdownHook(threads.newThread(reader::interrupt));
        reader.start();
        dispatcher.execute(() -> watchLauncher(listener));
    }

    @Override
    public StartedJob start(List<String> command, Map<String, String> variables) throws IOException {
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            send("env:" + variable.getKey() + '=' + variable.getValue());
        }
        for (String argument : command) {
            send("arg:" + argument);
        }
        send("start");
        long started = pid.completeOnTimeout(NO_PID, START_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        if (started == NO_PID) {
            throw new IOException("cannot run " + command.get(0) + ": not found, or not executable");
        }
        return new StartedJob(started, exitCode);
    }

    private void readEvents(Listener listener) {
        try {
            for (String line = events.readLine(); line != null; line = events.readLine()) {
                onEvent(line, listener);
            }
        } catch (ClosedByInterruptException e) {
            // The JVM is exiting.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void onEvent(String line, Listener listener) {
        String[] words = line.split(" ", 2);
        switch (words[0]) {
            case "signal" -> {
                JobSignal signal = JobSignal.valueOf(words[1]);
                if (pending.add(signal)) {
                    afterSettling(() -> dispatch(signal, listener));
                }
            }
            case "group" -> witnessedNanos.put(JobSignal.valueOf(words[1]), clock.monotonicNanos());
            case "synced" -> synced.complete(true);
            case "started" -> {
                witnessedNanos.clear(); // the job has missed these signals
                pid.complete(Long.parseLong(words[1]));
            }
            case "exited" -> {
                pid.complete(NO_PID);
                dispatcher.execute(() -> reportExit(Integer.parseInt(words[1])));
            }
            default -> throw new IllegalStateException("unknown event of the launcher: " + line);
        }
    }

    private void afterSettling(Runnable action) {
        var unused = dispatcher.schedule(action, SETTLE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Reports the exit of the job after any signal that has caused it. The witness receives such a signal together with the job. */
    private void reportExit(int code) {
        if (code == 0 && syncWitness(SETTLE_MILLIS) && witnessedNanos.isEmpty() && pending.isEmpty()) {
            exitCode.complete(code);
        } else {
            afterSettling(() -> exitCode.complete(code));
        }
    }

    /** Waits until the witness has reported all signals so far. Returns false if it does not respond in time. */
    private boolean syncWitness(long timeoutMillis) {
        synced = new CompletableFuture<>();
        try {
            send("sync");
            return synced.completeOnTimeout(false, timeoutMillis, TimeUnit.MILLISECONDS)
                    .join();
        } catch (IOException e) {
            return false; // the witness was killed
        }
    }

    private void dispatch(JobSignal signal, Listener listener) {
        long nowNanos = clock.monotonicNanos();
        syncWitness(MAX_REPORT_GAP.toMillis()); // if that fails, delivering a signal twice is better than dropping it
        pending.remove(signal);
        Long seenNanos = witnessedNanos.remove(signal);
        listener.received(signal, seenNanos != null && nowNanos - seenNanos < MAX_REPORT_GAP.toNanos());
    }

    /** Polls, because the launcher's other children keep the pipe of the events open. */
    private void watchLauncher(Listener listener) {
        // The launcher is not the direct parent if java is a script.
        Optional<ProcessHandle> ancestor = ProcessHandle.current().parent();
        while (ancestor.isPresent() && ancestor.get().pid() != launcherPid) {
            ancestor = ancestor.get().parent();
        }
        if (ancestor.isPresent()) {
            var unused =
                    dispatcher.schedule(() -> watchLauncher(listener), LIVENESS_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            listener.received(JobSignal.KILL, false);
            exitCode.complete(JobSignal.KILL.exitCode()); // the job's parent may have been killed too
        }
    }

    private synchronized void send(String request) throws IOException {
        requests.write((request + '\0').getBytes(UTF_8));
    }
}
