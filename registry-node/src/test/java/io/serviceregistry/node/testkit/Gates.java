package io.serviceregistry.node.testkit;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.auth.Credentials;
import io.serviceregistry.node.auth.TokenText;
import io.serviceregistry.node.config.AuditConfig;
import io.serviceregistry.node.config.AuthConfig;
import io.serviceregistry.node.config.BudgetConfig;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.SetGrant;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.Readiness;
import io.serviceregistry.node.time.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Factory methods for callers, tokens, grants and admission control in tests. */
public final class Gates {
    public static final String ADDRESS = "10.0.0.9";
    public static final AuthConfig OPEN = new AuthConfig(false, Optional.empty(), Optional.empty());
    public static final BudgetConfig NO_BUDGETS = new BudgetConfig(0, 0, 0, 0);
    public static final AuditConfig NO_AUDIT_FILE = new AuditConfig(Path.of("never-flushed"), false, 1 << 20);

    private Gates() {}

    /** Returns the admission control of a registry that has never enforced access control. */
    public static AdmissionControl open(Readiness readiness) {
        Views views = new Views(new CatalogView(StateImage.empty()), Runnable::run);
        return new AdmissionControl(
                readiness,
                auth(OPEN, NO_BUDGETS, new ManualClock()),
                views,
                budget -> CompletableFuture.completedFuture(views.current()),
                (caller, action) -> {});
    }

    public static Auth auth(AuthConfig config, BudgetConfig budgets, Clock clock) {
        try {
            return Auth.of(config, budgets, NO_AUDIT_FILE, clock);
        } catch (StartException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    public static Caller anonymous(Duration budget) {
        return new Caller(ADDRESS, budget, Credentials.NONE);
    }

    /** Returns a deterministic token for the given name. */
    public static String token(String name) {
        return "reg_" + name + '_' + TokenText.hash(name);
    }

    /** Returns a token with the given name but a wrong secret. */
    public static String wrongToken(String name) {
        return "reg_" + name + '_' + "0".repeat(64);
    }

    public static String hash(String name) {
        return TokenText.hash(token(name));
    }

    public static Identity holder(String name) {
        return new Identity(List.of(), Identity.TOKEN + name, hash(name), ADDRESS);
    }

    /** Returns a command that creates the named token, or replaces its rules. */
    public static SetGrant grant(String name, Rule... rules) {
        return new SetGrant(Identity.TOKEN + name, List.of(rules), null, null, hash(name));
    }

    /** Returns a rule that permits one verb on a service in the default namespace. */
    public static Rule rule(Verb verb, String service) {
        return new Rule(List.of(verb), "default", service);
    }

    public static LoggedCommand by(Identity caller, Command command) {
        return new LoggedCommand(null, LoggedCommand.NO_LIMIT, command, caller);
    }

    public static LoggedCommand byOperator(Command command) {
        return by(new Identity(List.of("operator:root"), "", "", ADDRESS), command);
    }

    /** Returns an interceptor that sends the bearer token with each call, or no token if it is empty. */
    public static ClientInterceptor showing(String token) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        }
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
