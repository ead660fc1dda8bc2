package io.serviceregistry.cli.agent.check;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.PeriodicHealthCheck;
import io.serviceregistry.checks.ProbeGroup;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.checks.ProbeTls;
import io.serviceregistry.cli.definition.CheckDefinition;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.internal.tls.ProbeTrustManager;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Starts the agent's health checks, and owns the check engine and the threads that run them. */
public final class AgentCheckRunner implements AutoCloseable {
    /** Maximum number of concurrent check commands. Each needs about six threads and processes, and the container allows 1,024. */
    private static final int MAX_COMMANDS = 128;

    /** Trusts the JVM's roots, and presents no certificate. */
    public static final ProbeTls DEFAULT_TLS = ProbeTls.verifyingWith(() -> new ProbeTrustManager(null));

    private final RegistryClient client;
    private final Consumer<String> log;
    private final HealthCheckEngine engine;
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
    public AgentCheckRunner(RegistryClient client, Consumer<String> log) {
        this.client = client;
        this.log = log;
        this.engine = new HealthCheckEngine("agent-checks", AddressFilter.ALLOW_ALL, log);
    }

    /** Starts a health check with the given initial status, and returns an action that stops it. */
    public Runnable start(CheckDefinition check, ProbeGroup group, CheckStatus status, Consumer<ProbeResult> listener) {
        return start(check, group, status, () -> DEFAULT_TLS, listener);
    }

    /** Starts a health check that reads its TLS settings again for each connection. */
    public Runnable start(
            CheckDefinition check,
            ProbeGroup group,
            CheckStatus status,
            Supplier<ProbeTls> tls,
            Consumer<ProbeResult> listener) {
        Function<HealthProber, PeriodicHealthCheck> run =
                prober -> engine.start(prober, group, check.schedule(), ProbeStatus.valueOf(status.name()), listener);
        CheckKind kind = check.kind();
        if (kind instanceof CheckKind.Tcp tcp) {
            return run.apply(tcp.handshake() ? engine.handshake(tcp.target(), tls) : engine.tcp(tcp.target()))::close;
        }
        if (kind instanceof CheckKind.Http http) {
            return run.apply(engine.http(http.target(), http.request(), tls))::close;
        }
        if (kind instanceof CheckKind.Grpc grpc) {
            return run.apply(engine.grpc(grpc.target(), grpc.service(), Map.of(), tls))::close;
        }
        if (kind instanceof CheckKind.Command command) {
            return run.apply(new ScriptCheckProber(command, commands, log))::close;
        }
        if (kind instanceof CheckKind.Alias alias) {
            ServiceView view = client.view(ViewQuery.of(alias.aliased().service())
                    .inNamespace(alias.aliased().namespace()));
            PeriodicHealthCheck running = run.apply(new AliasCheckProber(view, alias.aliased()));
            return () -> {
                running.close();
                view.close();
            };
        }
        if (kind instanceof CheckKind.FixedResult known) {
            listener.accept(known.result());
        }
        return () -> {}; // nothing to stop
    }

    /** Starts a health check that uses the caller's prober, and returns an action that stops it. */
    public Runnable start(
            HealthProber prober, ProbeGroup group, ProbeSchedule schedule, Consumer<ProbeResult> listener) {
        return engine.start(prober, group, schedule, ProbeStatus.CRITICAL, listener)::close;
    }

    @Override
    public void close() {
        engine.close();
        commands.shutdown();
    }
}
