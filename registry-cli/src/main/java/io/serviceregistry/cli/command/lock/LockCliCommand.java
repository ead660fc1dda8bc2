package io.serviceregistry.cli.command.lock;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.client.lock.LockSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code lock} command, which runs a child process while it holds a lock. */
@Command(
        name = "lock",
        description = {
            "Run a command while holding a lock.",
            "Waits for the lock, runs COMMAND with the fencing token in REGISTRY_LOCK_TOKEN, and exits with its exit code. If the lock is lost, ends COMMAND and all its descendants before the TTL ends, and exits with 6.",
            "The command 'locks' lists the held locks."
        })
public final class LockCliCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            parameterConsumer = RemainingArguments.class,
            description = "Program to run and its arguments. Options of registryctl must come before the program.")
    private List<String> command = List.of();

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "Exit with 8 if the lock is still held after this time. Default: wait without a limit.")
    private @Nullable Duration wait;

    @Option(names = "--try", description = "Exit with 8 at once if the lock is held.")
    private boolean noWait;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "Time after which the lock passes on if this process dies, from 1s to 24h. Default: 15s.")
    private Duration ttl = LockSpec.DEFAULT_TTL;

    @Option(names = "--value", paramLabel = "TEXT", description = "Text that others can read while the lock is held.")
    private String value = "";

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected void execute() throws IOException {
        if (noWait && wait != null) {
            throw new IllegalArgumentException("--try and --wait are mutually exclusive");
        }
        LockSpec spec = new LockSpec(name, value, ttl);
        Duration limit = noWait ? Duration.ZERO : wait;
        try (RegistryClient client = session.connectLongLived()) {
            LockClient locks = client.locks(namespace.value());
            exitWith(new LockedCommandRunner(session, ttl)
                    .run(
                            () -> limit == null
                                    ? locks.acquire(spec)
                                    : locks.tryAcquire(spec, limit).orElseThrow(this::busy),
                            command));
        }
    }

    /** Passes everything after the program to the program. Otherwise its {@code -n 5} would select a lock in another namespace. */
    static final class RemainingArguments implements IParameterConsumer {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's interface has the Stack
        public void consumeParameters(Stack<String> args, ArgSpec parameter, CommandSpec spec) {
            List<String> remaining = new ArrayList<>();
            while (!args.isEmpty()) {
                remaining.add(args.pop());
            }
            parameter.setValue(remaining);
        }
    }

    private CliException busy() {
        return new CliException(CliExitCode.LOCKED, "LOCK_BUSY", "another session holds the lock " + name);
    }
}
