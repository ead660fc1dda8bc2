package io.serviceregistry.node.testkit;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.node.api.cluster.NodeReadiness;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.node.config.section.AuditConfig;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.config.section.RateLimitConfig;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.time.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Factory methods for callers, tokens, grants and admission control in tests. */
public final class AuthFixtures {
    public static final String ADDRESS = "10.0.0.9";
    public static final AuthConfig OPEN = NodeConfigs.with("").auth();
    public static final RateLimitConfig NO_RATE_LIMITS = NodeConfigs.with(
                    "budget: {reads: 0, writes: 0, renewals: 0, watches: 0}")
            .budget();
    public static final AuditConfig NO_AUDIT_FILE = NodeConfigs.with("").audit();

    private AuthFixtures() {}

    /** Returns the admission control of a registry that has never enforced access control. */
    public static AdmissionControl open(NodeReadiness readiness) {
        ViewPublisher views = new ViewPublisher(new CatalogView(StateImage.empty()), Runnable::run);
        return new AdmissionControl(
                readiness,
                auth(OPEN, NO_RATE_LIMITS, new ManualClock()),
                views,
                timeout -> CompletableFuture.completedFuture(views.current()),
                (caller, action) -> {});
    }

    /** Resolves the host name of a probe in a test without a name server. */
    public static CompletableFuture<List<InetAddress>> unknownHost(String name) {
        return CompletableFuture.completedFuture(List.of());
    }

    public static AuthServices auth(AuthConfig config, RateLimitConfig rateLimits, Clock clock) {
        try {
            return AuthServices.of(config, rateLimits, NO_AUDIT_FILE, clock);
        } catch (StartException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    public static ApiCaller anonymous(Duration timeout) {
        return new ApiCaller(ADDRESS, timeout, RequestCredentials.NONE);
    }

    /** Returns a deterministic token for the given name. */
    public static String token(String name) {
        return "reg_" + name + '_' + TokenFormat.hash(name);
    }

    /** Returns a token with the given name but a wrong secret. */
    public static String wrongToken(String name) {
        return "reg_" + name + '_' + "0".repeat(64);
    }

    public static String hash(String name) {
        return TokenFormat.hash(token(name));
    }

    public static CallerIdentity tokenIdentity(String name) {
        return new CallerIdentity(List.of(), CallerIdentity.TOKEN_PREFIX + name, hash(name), ADDRESS);
    }

    /** Returns a command that creates the named token, or replaces its rules. */
    public static SetGrant grant(String name, AccessRule... rules) {
        return new SetGrant(CallerIdentity.TOKEN_PREFIX + name, List.of(rules), null, null, hash(name));
    }

    /** Returns a rule that permits one verb on a service in the default namespace. */
    public static AccessRule rule(AccessVerb verb, String service) {
        return new AccessRule(List.of(verb), "default", service);
    }

    public static LoggedCommand by(CallerIdentity caller, Command command) {
        return new LoggedCommand(null, LoggedCommand.NO_LIMIT, command, caller);
    }

    public static LoggedCommand byOperator(Command command) {
        return by(new CallerIdentity(List.of("operator:root"), "", "", ADDRESS), command);
    }

    /** Returns an interceptor that sends the bearer token with each call, or no token if it is empty. */
    public static ClientInterceptor bearerInterceptor(String token) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
