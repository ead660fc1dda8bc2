package io.serviceregistry.cli.agent.check;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.checks.AddressRule;
import io.serviceregistry.checks.CheckEngine;
import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.checks.Prober;
import io.serviceregistry.checks.RunningCheck;
import io.serviceregistry.cli.agent.definition.CheckDefinition;
import io.serviceregistry.cli.agent.definition.Question;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts the agent's health checks, and owns the check engine and the threads that run them. */
public final class Checker implements AutoCloseable {
    /** Maximum number of concurrent check commands. Each needs about six threads and processes, and the container allows 1,024. */
    private static final int MAX_COMMANDS = 128;

    private final RegistryClient client;
    private final Consumer<String> log;
    private final CheckEngine engine = new CheckEngine("agent-checks", AddressRule.ANY);
    /** The thread pool for check commands. It has no queue, because queued commands would time out behind hanging ones. */
    private final ExecutorService commands = new ThreadPoolExecutor(
            0,
            MAX_COMMANDS,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("agent-command", true),
            (task, pool) -> {
                throw new RejectedExecutionException("at most " + MAX_COMMANDS + " commands run at a time");
            });

    /** Creates a runner. Alias checks use {@code client} to watch other instances. */
    public Checker(RegistryClient client, Consumer<String> log) {
        this.client = client;
        this.log = log;
    }

    /** Starts a health check with the given initial status, and returns an action that stops it. */
    Runnable start(CheckDefinition check, CheckStatus status, Consumer<Finding> listener) {
        Function<Prober, RunningCheck> run =
                prober -> engine.start(prober, check.schedule(), Health.valueOf(status.name()), listener);
        Question question = check.question();
        if (question instanceof Question.Tcp tcp) {
            return run.apply(engine.tcp(tcp.target()))::close;
        }
        if (question instanceof Question.Http http) {
            return run.apply(engine.http(http.target(), http.request()))::close;
        }
        if (question instanceof Question.Grpc grpc) {
            return run.apply(engine.grpc(grpc.target(), grpc.service()))::close;
        }
        if (question instanceof Question.Command command) {
            return run.apply(new CommandProber(command, commands, log))::close;
        }
        if (question instanceof Question.Alias alias) {
            ServiceView view = client.view(ViewQuery.of(alias.other().service())
                    .inNamespace(alias.other().namespace()));
            RunningCheck running = run.apply(new AliasProber(view, alias.other()));
            return () -> {
                running.close();
                view.close();
            };
        }
        if (question instanceof Question.Known known) {
            listener.accept(known.result());
        }
        return () -> {}; // nothing to stop
    }

    @Override
    public void close() {
        engine.close();
        commands.shutdown();
    }
}
