package io.serviceregistry.node.api.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.checks.ProbeHostResolver;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the probes of a registration or an update, with which a caller makes the nodes send requests. Thread-safe and non-blocking.
 *
 * <p>Without OPERATE, a caller may define only probes of its own address, and repeat those that the instance already has. A host name can
 * change its addresses later, and an HTTP server can redirect, so such a probe is also stored with the only addresses that it may connect to.
 * The node's own writes only repeat stored probes, and keep those addresses.
 */
public final class ProbeAuthorizer {
    /** Maximum time that a request waits for a name server. An unresolved name is accepted, because its probe is confined anyway. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(1);

    /** Maximum number of addresses to which a probe is confined, which is as many as a probe tries. */
    private static final int MAX_ADDRESSES = 8;

    private final AdmissionControl admission;
    private final Function<String, CompletableFuture<List<InetAddress>>> resolver;

    /** @param resolver returns the addresses of a host name, without blocking */
    ProbeAuthorizer(AdmissionControl admission, Function<String, CompletableFuture<List<InetAddress>>> resolver) {
        this.admission = admission;
        this.resolver = resolver;
    }

    /** Returns an address in the format of {@link ProbeSpec#confinedTo}, which has no IPv6 scope. */
    public static String format(InetAddress address) {
        return address.getHostAddress().split("%", 2)[0];
    }

    /** Returns true if the caller would change the confinement of no stored probe by registering the instance again. */
    public static boolean keepsConfinement(
            InstanceSpec stored, String callerAddress, Permissions permissions, AccessScope scope) {
        return probes(stored.checks())
                .filter(probe -> !probe.confinedTo().isEmpty())
                .allMatch(probe -> !permissions.allows(RequiredPermission.of(AccessVerb.OPERATE, scope))
                        && ProbeHostResolver.parseAddress(callerAddress)
                                .map(own -> probe.confinedTo().contains(format(own)))
                                .orElse(true));
    }

    /** Authorizes a registration, and returns the command to propose. Probes of other hosts need OPERATE on the {@code scope}. */
    CompletableFuture<Command> authorize(AdmittedRequest ticket, AccessScope scope, RegisterInstance command) {
        InstanceSpec spec = command.spec();
        if (!hasProbe(spec.checks())) {
            return admission.authorizeInAdvance(ticket).thenApply(allowed -> command);
        }
        return decidingView(
                        ticket,
                        local -> new Request(ticket, local, scope)
                                .confinesToCaller(spec.checks(), spec.endpoints(), find(local, spec.key())))
                .thenCompose(from -> authorize(ticket, from, scope, command));
    }

    /** Authorizes a registration against a view that has authorized the request linearizably. */
    CompletableFuture<Command> authorize(
            AdmittedRequest ticket, AuthorizedReadView from, AccessScope scope, RegisterInstance command) {
        InstanceSpec spec = command.spec();
        return new Request(ticket, from, scope)
                .authorize(spec.checks(), spec.endpoints(), find(from, spec.key()))
                .thenApply(checks -> new RegisterInstance(
                        spec.withChecks(checks),
                        command.condition(),
                        command.previousLeaseId(),
                        command.expectedRevision()));
    }

    /** Authorizes an update, and returns the command to propose. */
    CompletableFuture<Command> authorize(AdmittedRequest ticket, UpdateInstance command) {
        List<HealthCheck> requested = command.checks();
        if (requested == null || !hasProbe(requested)) {
            return admission.authorizeInAdvance(ticket).thenApply(allowed -> command);
        }
        AccessScope scope = AccessScope.of(command.key().service());
        Predicate<AuthorizedReadView> confinesToCaller = local -> {
            Instance found = find(local, command.key());
            return found != null
                    && new Request(ticket, local, scope)
                            .confinesToCaller(requested, found.spec().endpoints(), found);
        };
        return decidingView(ticket, confinesToCaller).thenCompose(from -> {
            Request request = new Request(ticket, from, scope);
            Instance found = find(from, command.key());
            boolean anyLease = command.leaseId() == UpdateInstance.ANY;
            Instance stored = found != null && (anyLease || found.leaseId() == command.leaseId()) ? found : null;
            return request.authorize(
                            requested,
                            stored == null ? List.of() : stored.spec().endpoints(),
                            stored)
                    .<Command>thenApply(checks -> {
                        // Otherwise a concurrent registration could give an unconfined probe another endpoint.
                        boolean needsLease = !request.mayOperate()
                                && probes(checks)
                                        .anyMatch(probe -> probe.confinedTo().isEmpty());
                        return new UpdateInstance(
                                command.key(),
                                needsLease && stored != null ? stored.leaseId() : command.leaseId(),
                                command.expectedRevision(),
                                command.status(),
                                command.metadata(),
                                checks,
                                command.weight(),
                                command.origin());
                    });
        });
    }

    /**
     * Apply does not check probes, so a lagging view may decide only if it confines them all to the caller, which every registrant is allowed.
     * A caller in the wrong cluster learns that without a quorum.
     */
    private CompletableFuture<AuthorizedReadView> decidingView(
            AdmittedRequest ticket, Predicate<AuthorizedReadView> confinesToCaller) {
        return admission.authorizeInAdvance(ticket).thenCompose(allowed -> {
            AuthorizedReadView local = AuthorizedReadView.of(admission.view(), ticket);
            return confinesToCaller.test(local) ? completedFuture(local) : admission.authorizeLinearizably(ticket);
        });
    }

    /** One request with probes, and the view that decides it. */
    private final class Request {
        private final AdmittedRequest ticket;
        private final AuthorizedReadView from;
        private final RequiredPermission operate;
        private final Optional<InetAddress> caller;

        Request(AdmittedRequest ticket, AuthorizedReadView from, AccessScope scope) {
            this.ticket = ticket;
            this.from = from;
            this.operate = RequiredPermission.of(AccessVerb.OPERATE, scope);
            this.caller = ProbeHostResolver.parseAddress(ticket.caller().address());
        }

        boolean mayOperate() {
            return from.permissions().allows(operate);
        }

        /** Returns the checks to store. An open cluster examines them too, in order to report what enforcement would reject. */
        CompletableFuture<List<HealthCheck>> authorize(
                List<HealthCheck> checks, List<Endpoint> endpoints, @Nullable Instance stored) {
            if (ticket.caller().credentials().equals(RequestCredentials.INTERNAL)) {
                return completedFuture(stored == null ? checks : confinedAsStored(checks, endpoints, stored.spec()));
            }
            if (from.permissions().withoutAnonymous().allows(operate)
                    || (mayOperate() && !ticket.tracksPermissions(from.view()))) {
                return completedFuture(checks);
            }
            List<CompletableFuture<HealthCheck>> all = new ArrayList<>();
            for (HealthCheck check : checks) {
                ProbeSpec probe = check.probe();
                all.add(
                        probe == null
                                ? completedFuture(check)
                                : confinement(probe, endpoints, stored)
                                        .thenApply(addresses -> confines()
                                                ? check.withProbe(probe.withConfinement(addresses))
                                                : check));
            }
            return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
        }

        /** Returns true if every probe names the caller's IP address, and would be confined to that address alone. */
        boolean confinesToCaller(List<HealthCheck> checks, List<Endpoint> endpoints, @Nullable Instance stored) {
            return confines()
                    && caller.isPresent()
                    && probes(checks)
                            .allMatch(probe -> probe.findTarget(endpoints)
                                    .filter(target -> confinesToCaller(probe, target.uri(), stored))
                                    .isPresent());
        }

        private boolean confinesToCaller(ProbeSpec probe, String uri, @Nullable Instance stored) {
            ProbeSpec known = stored == null ? null : findEquivalent(probe, uri, stored.spec());
            return ProbeHostResolver.parseAddress(ParsedEndpoint.of(uri).host()).equals(caller)
                    && (known == null || known.confinedTo().equals(withCaller(List.of())));
        }

        private boolean confines() {
            return !mayOperate() && from.view().image().featureLevel() >= FeatureLevel.CONFINED_PROBES;
        }

        /** Returns the addresses to which a probe is confined. Fails if the caller may not define the probe. */
        private CompletableFuture<List<String>> confinement(
                ProbeSpec probe, List<Endpoint> endpoints, @Nullable Instance stored) {
            String uri = probe.findTarget(endpoints).map(Endpoint::uri).orElse(null);
            if (uri == null) { // apply rejects the command, unless the instance changes first
                return completedFuture(ownAddresses("its endpoint", List.of(), false));
            }
            ProbeSpec known = stored == null ? null : findEquivalent(probe, uri, stored.spec());
            if (known != null) {
                return completedFuture(known.confinedTo().isEmpty() ? List.of() : withCaller(known.confinedTo()));
            }
            String host = ParsedEndpoint.of(uri).host();
            Optional<InetAddress> literal = ProbeHostResolver.parseAddress(host);
            CompletableFuture<List<InetAddress>> addresses = literal.isPresent()
                    ? completedFuture(List.of(literal.get()))
                    : resolver.apply(host)
                            .exceptionally(failure -> List.of())
                            .completeOnTimeout(
                                    List.of(),
                                    ticket.caller()
                                            .timeoutAtMost(LOOKUP_TIMEOUT)
                                            .toMillis(),
                                    TimeUnit.MILLISECONDS);
            return addresses.thenApply(found -> ownAddresses(host, found, literal.isEmpty()));
        }

        /** Returns the caller's address, and those of a host that are also the caller's. Throws if the host has only others. */
        private List<String> ownAddresses(String host, List<InetAddress> addresses, boolean isName) {
            List<String> own = addresses.stream()
                    .filter(address -> isOwn(address, isName))
                    .map(ProbeAuthorizer::format)
                    .sorted()
                    .toList();
            if (caller.isEmpty() || (own.isEmpty() && !addresses.isEmpty())) {
                ticket.trackMissing(from.view(), List.of(operate));
                if (!mayOperate()) {
                    throw AuthorizationException.missingPermission(ticket.identity(), operate.toString())
                            .explained(
                                    "a check would make the nodes probe " + host
                                            + ", which is not the caller's address "
                                            + ticket.caller().address(),
                                    operate);
                }
            }
            return withCaller(own);
        }

        /**
         * A caller that connects through loopback shares this node's machine, and so has all its addresses. Debian maps the machine's name
         * to 127.0.1.1, which no interface lists.
         */
        private boolean isOwn(InetAddress target, boolean isName) {
            return caller.filter(own -> own.equals(target)
                            || (own.isLoopbackAddress()
                                    && isOfThisMachine(own)
                                    && ((isName && target.isLoopbackAddress()) || isOfThisMachine(target))))
                    .isPresent();
        }

        /** Adds the caller's address, so that a probe by host name follows an application that registers again from a new address. */
        private List<String> withCaller(List<String> addresses) {
            return Stream.concat(
                            caller.map(ProbeAuthorizer::format).filter(own -> !addresses.contains(own)).stream(),
                            addresses.stream())
                    .limit(MAX_ADDRESSES)
                    .toList();
        }
    }

    /**
     * Gives each probe the confinement of its stored equivalent, whose check may have another name. A probe that the write changes gets that of
     * any confined probe of the instance, because no caller with OPERATE has defined it.
     */
    private static List<HealthCheck> confinedAsStored(
            List<HealthCheck> checks, List<Endpoint> endpoints, InstanceSpec stored) {
        List<String> ofAny = probes(stored.checks())
                .map(ProbeSpec::confinedTo)
                .filter(addresses -> !addresses.isEmpty())
                .findFirst()
                .orElse(List.of());
        return HealthCheck.mapProbes(
                checks,
                probe -> probe.withConfinement(probe.findTarget(endpoints)
                        .map(target -> findEquivalent(probe, target.uri(), stored))
                        .map(ProbeSpec::confinedTo)
                        .orElse(ofAny)));
    }

    /** Returns the stored probe that sends the same request to the same address and looks for the same text, or null if there is none. */
    private static @Nullable ProbeSpec findEquivalent(ProbeSpec probe, String uri, InstanceSpec stored) {
        return probes(stored.checks())
                .filter(known -> known.findTarget(stored.endpoints())
                                .filter(target -> target.uri().equals(uri))
                                .isPresent()
                        && known.kind() == probe.kind()
                        && known.path().equals(probe.path())
                        && known.method().equals(probe.method())
                        && known.bodyContains().equals(probe.bodyContains())
                        && known.skipVerify() == probe.skipVerify()
                        && (known.headers().equals(probe.headers())
                                || known.withoutSecrets().headers().equals(probe.headers())))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Instance find(AuthorizedReadView from, InstanceKey key) {
        return from.view().find(key).map(InstanceView::instance).orElse(null);
    }

    private static boolean hasProbe(List<HealthCheck> checks) {
        return !checks.isEmpty() && probes(checks).findAny().isPresent();
    }

    private static Stream<ProbeSpec> probes(List<HealthCheck> checks) {
        return checks.stream().flatMap(check -> Stream.ofNullable(check.probe()));
    }

    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false; // hidden in some sandboxes
        }
    }
}
