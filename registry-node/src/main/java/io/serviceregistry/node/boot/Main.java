package io.serviceregistry.node.boot;

import io.serviceregistry.node.boot.logging.LoggingConfigurator;
import io.serviceregistry.node.boot.logging.StandardStreams;
import io.serviceregistry.node.boot.threads.FatalExceptionHandler;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.fault.HaltingFaultHandler;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.jvm.HeapSizer;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.Security;
import java.util.Optional;

/** Runs a node, or one of the {@link OfflineCommands}. On failure, prints one line to standard error and exits. */
public final class Main {
    private Main() {}

    /** Runs an offline command, or starts the node and runs until the process receives a termination signal. */
    public static void main(String[] args) throws InterruptedException {
        try {
            NodeArguments arguments = NodeArguments.parse(args);
            switch (arguments.mode()) {
                case VERSION -> System.out.println(NodeVersion.CURRENT);
                case HELP -> System.out.println(NodeArguments.USAGE);
                case CHECK -> new OfflineCommands(load(arguments), arguments).check();
                case EXPORT_LOG -> new OfflineCommands(load(arguments), arguments).exportLog();
                case SALVAGE -> new OfflineCommands(load(arguments), arguments).salvage();
                case RESTORE, RECOVER -> {
                    setLibraryDefaults();
                    new OfflineCommands(load(arguments), arguments).restore();
                    if (arguments.start()) {
                        run(arguments);
                    }
                }
                case RUN -> {
                    setLibraryDefaults();
                    run(arguments);
                }
            }
        } catch (ConfigException e) {
            exit(ExitCode.CONFIG, String.valueOf(e.getMessage()));
        } catch (StartException e) {
            exit(e.exitCode(), String.valueOf(e.getMessage()));
        } catch (InvalidPathException e) {
            exit(
                    ExitCode.USAGE,
                    e.getInput() + ": invalid file name (for non-ASCII names, start Java with LC_ALL=C.UTF-8)");
        }
    }

    /** Loads the configuration. The result also depends on the data directory, which stores the id of a recovered cluster. */
    private static NodeConfig load(NodeArguments arguments) {
        return NodeConfigLoader.load(Path.of(arguments.config()), System.getenv());
    }

    private static void setLibraryDefaults() {
        // A TLS 1.2 client could otherwise renegotiate endlessly. HTTP/2 forbids renegotiation (RFC 9113, 9.2.1).
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        // Netty, and its shaded copy in Ratis, would record a stack trace for every 128th buffer. In-process tests keep
        // leak detection.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        System.getProperties().putIfAbsent("org.apache.ratis.thirdparty.io.netty.leakDetection.level", "disabled");
        // Netty would initialize Flight Recorder with the first buffer, which takes 80 ms.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        // The JDK ignores this option of the launcher, because its java.security file sets the property to 10 s.
        String negativeTtl = System.getProperty("sun.net.inetaddr.negative.ttl");
        if (negativeTtl != null) {
            Security.setProperty("networkaddress.cache.negative.ttl", negativeTtl);
        }
    }

    private static void run(NodeArguments arguments) throws StartException, InterruptedException {
        NodeConfig config = load(arguments);
        StandardStreams.makeAsynchronous();
        LoggingConfigurator.apply(config.log());
        FaultHandler faults = new HaltingFaultHandler(System.err, StandardStreams::flush);
        FatalExceptionHandler uncaught = new FatalExceptionHandler(faults);
        Thread.setDefaultUncaughtExceptionHandler(uncaught);
        NodeRunner runner = new NodeRunner(() -> load(arguments), faults, uncaught);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(runner, faults), "stop"));
        runner.start(config);
        if (Boolean.getBoolean(HeapSizer.PROPERTY)) {
            HeapSizer.start();
        }
        while (true) { // until a signal terminates the process
            runner.restartOnceReplaced();
        }
    }

    /** The shutdown hook. Stops the node gracefully, unless the node is still starting or waiting to join the cluster. */
    private static void stop(NodeRunner runner, FaultHandler faults) {
        Optional<String> timedOut = runner.stop();
        timedOut.ifPresent(step -> faults.onFault(
                FaultKind.STOP_TIMEOUT,
                "graceful shutdown failed: " + step + " (acknowledged writes are on disk)",
                null));
        StandardStreams.flush();
        // The JVM would otherwise exit with 128 plus the signal number, as if it had been killed.
        Runtime.getRuntime().halt(ExitCode.OK.number());
    }

    private static void exit(ExitCode code, String message) {
        StandardStreams.flush(); // so that the error is the last line if both streams go to one file
        // Writes UTF-8 in any locale: System.err may replace non-ASCII characters with question marks.
        PrintStream error = new PrintStream(System.err, true, StandardCharsets.UTF_8);
        error.println("registry-node: " + message);
        StandardStreams.flush();
        Runtime.getRuntime().halt(code.number()); // library threads must not keep the process alive
    }
}
