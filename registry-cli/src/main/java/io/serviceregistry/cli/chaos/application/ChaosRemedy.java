package io.serviceregistry.cli.chaos.application;

import java.util.Locale;

/** The change that usually cures a failure of the application. */
public enum ChaosRemedy {
    CACHE_INSTANCES(
            Culprit.CALLER,
            "Keep a local view of the instances",
            "Calls failed while the registry was unreachable. Choose instances from the view of a client library, and keep"
                    + " using it while it is stale. Do not ask the registry for each call.",
            "docs/guides/other-languages.md#watch-a-service"),
    LIST_ALL_NODES(
            Culprit.CALLER,
            "Use all nodes, and a local view",
            "The registry had a quorum throughout. List every node in the client's addresses or in REGISTRY_URLS, and use a"
                    + " view, so that no call waits for a node.",
            "docs/guides/other-languages.md#fail-over-between-nodes"),
    FOLLOW_DISCOVERY(
            Culprit.CALLER,
            "Choose a current instance for each call",
            "The instance had left discovery, but calls kept failing. Do not keep an address or a list of addresses. Send"
                    + " each call through the view or the balancer of a client library.",
            "docs/guides/other-languages.md#watch-a-service"),
    SET_TIMEOUT(
            Culprit.CALLER,
            "Give calls a shorter timeout",
            "Calls to a dead or frozen instance outlasted the probe, so their timeout is missing or too long. Set one of at"
                    + " most 2 s. If your calls need longer, raise --probe-timeout and --max-failed-in-crash.",
            "docs/reference/load-balancing.md#ejection"),
    EJECT(
            Culprit.CALLER,
            "Eject failing instances sooner",
            "A dead or hung instance stays in discovery until its lease expires. Send calls through the balancer of a"
                    + " client library, which avoids an instance after five failures. The shorter their timeout is, the sooner that"
                    + " happens.",
            "docs/reference/load-balancing.md#ejection"),
    RESET_AFTER_FAILURE(
            Culprit.CALLER,
            "Recover from failed calls",
            "All instances were back, but calls still failed. Look for state that outlives a failure: a leaked connection"
                    + " or permit, a circuit breaker that stays open, or an old address.",
            "docs/guides/other-languages.md#choose-an-instance"),
    HANDLE_ERRORS(
            Culprit.CALLER,
            "Handle failed calls and lookups",
            "A process ended when something that it calls was unavailable. Find the unhandled error in the container's log,"
                    + " catch it, and retry later.",
            "docs/guides/other-languages.md#fail-over-between-nodes"),
    KEEP_RUNNING(
            Culprit.INSTANCE,
            "Keep running, and retry",
            "An instance must start and keep serving without the registry, and after it has lost its lease. Find the error"
                    + " in the container's log, and retry instead of exiting.",
            "docs/guides/other-languages.md#renew-the-lease"),
    REGISTER_AGAIN(
            Culprit.INSTANCE,
            "Keep renewing, and register again",
            "An instance must retry failed registrations and renewals, and register again if its lease is unknown. The"
                    + " client libraries and the agent do so.",
            "docs/guides/other-languages.md#renew-the-lease"),
    REGISTER_WHEN_READY(
            Culprit.INSTANCE,
            "Register only when ready",
            "Calls worked without the instance, and suffered when it returned. Register after the server listens and has"
                    + " loaded its data, or report STARTING until then.",
            "docs/guides/other-languages.md#register"),
    DRAIN(
            Culprit.INSTANCE,
            "Drain before stopping",
            "On SIGTERM, report DRAINING, keep serving for two seconds, finish the open requests, and then deregister. The"
                    + " signal must reach the process, and stop_grace_period must cover the drain.",
            "docs/guides/other-languages.md#deregister-on-shutdown"),
    SHORTEN_LEASE(
            Culprit.INSTANCE,
            "Use a shorter lease",
            "The dead instance stayed in discovery for more than a minute, and still received calls. Register with a"
                    + " shorter TTL, such as the default of 15 s.",
            "docs/concepts/overview.md#leases"),
    ADD_REPLICAS(
            Culprit.INSTANCE,
            "Run another replica",
            "The fault hit every instance of a service. Raise deploy.replicas, and use more than one zone.",
            "docs/reference/load-balancing.md#choosing-an-instance");

    /** The side of a call that must change. */
    private enum Culprit {
        CALLER,
        INSTANCE
    }

    private final Culprit culprit;
    private final String title;
    private final String advice;
    private final String manual;

    ChaosRemedy(Culprit culprit, String title, String advice, String manual) {
        this.culprit = culprit;
        this.title = title;
        this.advice = advice;
        this.manual = manual;
    }

    /** Returns {@code caller} or {@code instance}. */
    public String culprit() {
        return culprit.name().toLowerCase(Locale.ROOT);
    }

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String title() {
        return title;
    }

    public String advice() {
        return advice;
    }

    /** Returns the section of the manual, relative to a checkout or an installation. */
    public String manual() {
        return manual;
    }
}
