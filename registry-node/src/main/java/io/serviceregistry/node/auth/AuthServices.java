package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.AuditConfig;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.config.section.JwtConfig;
import io.serviceregistry.node.config.section.RateLimitConfig;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.Clock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The authentication, rate limiting, caller tracking and audit components of a node.
 *
 * @param enforced true if the node enforces access control regardless of the replicated setting, so that no request gets through before a
 *     leader has enabled enforcement
 */
public record AuthServices(
        boolean enforced,
        OperatorTokens operators,
        List<JwtIssuerKeys> issuerKeys,
        CallerAuthenticator authenticator,
        CallerRateLimiter rateLimiter,
        MissingPermissionTracker missingPermissions,
        TokenUseRecorder tokenUses,
        ConsumerTracker consumers,
        AuditLog audit) {
    private static final long FLUSH_INTERVAL_MILLIS = 500;
    private static final long SWEEP_INTERVAL_SECONDS = 10;

    /** Creates the components and reads their files. Throws if a file is unusable. */
    public static AuthServices of(AuthConfig config, RateLimitConfig budget, AuditConfig audit, Clock clock)
            throws StartException {
        OperatorTokens operators = new OperatorTokens(config.operators());
        CallerRateLimiter rateLimiter = new CallerRateLimiter(budget, clock);
        List<JwtIssuerKeys> keys = new ArrayList<>();
        for (JwtConfig issuer : config.jwtIssuers()) {
            keys.add(new JwtIssuerKeys(issuer, clock));
        }
        Optional<JwtAuthenticator> jwts =
                keys.isEmpty() ? Optional.empty() : Optional.of(new JwtAuthenticator(keys, rateLimiter, clock));
        CallerAuthenticator authenticator = new CallerAuthenticator(operators, jwts, clock);
        MissingPermissionTracker missing = new MissingPermissionTracker(clock);
        return new AuthServices(
                config.enforced(),
                operators,
                keys,
                authenticator,
                rateLimiter,
                missing,
                new TokenUseRecorder(clock),
                new ConsumerTracker(clock),
                new AuditLog(audit, clock));
    }

    /** Throws if {@link #of} would find a file unusable, but creates no audit log. */
    public static void check(NodeConfig config, Clock clock) throws StartException {
        AuditConfig audit = config.audit();
        var unused = of(config.auth(), config.budget(), new AuditConfig(audit.file(), false, audit.maxBytes()), clock);
        Path file = audit.file().toAbsolutePath().normalize();
        Path folder = file.resolveSibling("");
        // A start creates the data directory first.
        boolean canCreate = Files.isDirectory(folder)
                ? Files.isWritable(folder)
                : config.node().dataDir().toAbsolutePath().normalize().startsWith(folder);
        boolean canWrite = Files.exists(file) ? Files.isWritable(file) && !Files.isDirectory(file) : canCreate;
        if (audit.always() && !canWrite) {
            throw new StartException(
                    ExitCode.CONFIG,
                    AuditConfig.FILE + ": " + file + " cannot be written (expected: a file in a writable directory)");
        }
    }

    /** Returns the access control state of a view, with enforcement turned on if this node's configuration requires it. */
    public AccessPolicy effectiveAccess(CatalogView view) {
        AccessPolicy access = view.image().access();
        return enforced ? access.asEnforced() : access;
    }

    /** Schedules the background tasks. Each executor may block on file I/O or on requests to the JWT issuers. */
    @SuppressWarnings("FutureReturnValueIgnored") // the executors report failed tasks
    public void start(
            Duration reloadInterval,
            ScheduledExecutorService files,
            ScheduledExecutorService issuer,
            ScheduledExecutorService auditor) {
        long reloadMillis = reloadInterval.toMillis();
        files.scheduleWithFixedDelay(operators::reload, reloadMillis, reloadMillis, TimeUnit.MILLISECONDS);
        files.scheduleWithFixedDelay(this::sweep, SWEEP_INTERVAL_SECONDS, SWEEP_INTERVAL_SECONDS, TimeUnit.SECONDS);
        issuerKeys.forEach(keys -> issuer.scheduleWithFixedDelay(keys::reload, 0, 1, TimeUnit.SECONDS));
        auditor.scheduleWithFixedDelay(
                audit::flush, FLUSH_INTERVAL_MILLIS, FLUSH_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sweep() {
        rateLimiter.sweep();
        authenticator.sweep();
        consumers.sweep();
    }
}
