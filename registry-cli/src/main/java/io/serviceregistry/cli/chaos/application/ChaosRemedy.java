package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.cli.compose.ContainerFault;
import java.util.Locale;

/** The change that usually cures a failure of the application. */
public enum ChaosRemedy {
    CACHE_INSTANCES(
            "Keep a local view of the instances",
            "A caller that asks the registry for each call fails with the registry. Use client.view(...) of a client library, which"
                    + " keeps the last known instances. To start during an outage, add ViewQuery.withCache.",
            "docs/guides/client.md#watch-a-service"),
    LIST_ALL_NODES(
            "Use all nodes, and a local view",
            "The registry had a quorum throughout. List every node in the client's addresses or in REGISTRY_URLS, and use"
                    + " client.view(...), so that no call waits for a node.",
            "docs/guides/client.md#which-nodes"),
    REGISTER_AGAIN(
            "Keep renewing, and register again",
            "An instance must retry failed registrations and renewals, and register again if its lease is unknown."
                    + " keepRegistered in Java, the other client libraries and the agent do so.",
            "docs/guides/other-languages.md#renew-the-lease"),
    DRAIN(
            "Drain before stopping",
            "On SIGTERM, report DRAINING, finish the open requests, and then deregister. In Spring, set"
                    + " serviceregistry.registration.drain. The signal must reach the process, and stop_grace_period must cover the drain.",
            "docs/guides/client.md#deregister"),
    EJECT(
            "Set a timeout, and eject failing instances",
            "A dead or hung instance stays in discovery until its lease expires. Give calls a short timeout, and send them through"
                    + " the balancer of a client library, or the gRPC policy registry_weighted. A shorter TTL also helps.",
            "docs/reference/load-balancing.md#ejection"),
    ADD_REPLICAS(
            "Run another replica",
            "The fault hit every instance of a service. Raise deploy.replicas, and use more than one zone.",
            "docs/reference/load-balancing.md#choosing-an-instance");

    private final String title;
    private final String advice;
    private final String manual;

    ChaosRemedy(String title, String advice, String manual) {
        this.title = title;
        this.advice = advice;
        this.manual = manual;
    }

    /** Returns the likely remedy for calls that failed or were slow during a fault. */
    static ChaosRemedy forCalls(InjectedFault fault, boolean hitWholeService) {
        if (fault.kind() == ContainerFault.APP_ISOLATE) {
            return CACHE_INSTANCES;
        }
        if (hitWholeService) {
            return ADD_REPLICAS;
        }
        return switch (fault.kind()) {
            case APP_STOP -> DRAIN;
            case APP_KILL, APP_PAUSE -> EJECT;
            case QUORUM, OUTAGE, CUT -> CACHE_INSTANCES;
            default -> LIST_ALL_NODES;
        };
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
