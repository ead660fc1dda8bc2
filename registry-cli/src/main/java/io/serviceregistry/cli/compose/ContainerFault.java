package io.serviceregistry.cli.compose;

import java.util.Locale;

/** A kind of fault that can be injected into the containers of a Compose project. */
public enum ContainerFault {
    /** Kills the node's process, and later restarts it. */
    KILL("kill"),
    /** Freezes all processes of the container. */
    PAUSE("pause"),
    /** Disconnects the container from its networks, so that neither nodes nor clients can reach it. */
    DISCONNECT("disconnection"),
    /** Drops a third of the incoming packets. Requires root on the Docker host, {@code nsenter} and {@code iptables}. */
    LOSS("packet loss"),
    /**
     * Blocks the connections that other nodes open to a voter, but not its own. No node connects to a read replica, so it loses its
     * connections to the voters instead. Has the requirements of {@link #LOSS}.
     */
    ONEWAY("one-way block"),
    /** Limits the container to a tenth of a core. */
    STARVE("CPU starvation"),
    /** Drops all packets between the datacenters of the project, instead of affecting one node. Has the requirements of {@link #LOSS}. */
    CUT("cut link"),
    /** Kills the node and appends a torn record to its log, as after a power failure. */
    TEAR("torn write"),
    /** Kills the node and flips one bit of its log. */
    DAMAGE("damaged log"),
    /** Kills the node and empties its data directory. Requires automatic member replacement. */
    WIPE("wiped disk"),
    /** Kills so many nodes that the others have no quorum. */
    QUORUM("quorum"),
    /** Kills all voters. */
    OUTAGE("outage"),
    /** Kills containers of the application. */
    APP_KILL("app-kill"),
    /** Stops containers of the application with their stop signal and grace period. */
    APP_STOP("app-stop"),
    /** Freezes containers of the application. */
    APP_PAUSE("app-pause"),
    /** Drops all packets between containers of the application and the nodes. Has the requirements of {@link #LOSS}. */
    APP_ISOLATE("app-isolate");

    private final String text;

    ContainerFault(String text) {
        this.text = text;
    }

    boolean needsFirewall() {
        return this == LOSS || this == ONEWAY || this == CUT || this == APP_ISOLATE;
    }

    /** Returns the name in {@code --kinds}. */
    public String optionName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public boolean hitsApplication() {
        return this == APP_KILL || this == APP_STOP || this == APP_PAUSE || this == APP_ISOLATE;
    }

    /** Returns true if the registry cannot commit writes during the fault. */
    public boolean stopsRegistry() {
        return this == QUORUM || this == OUTAGE;
    }

    /** Returns true if the fault hits one node, and needs neither a vote nor a disk. */
    public boolean canHitReadReplica() {
        return this == KILL || this == PAUSE || this == DISCONNECT || this == LOSS || this == ONEWAY || this == STARVE;
    }

    /** Returns true if the fault changes files in the node's volume. */
    public boolean changesDisk() {
        return this == TEAR || losesData();
    }

    /** Returns true if the node needs a majority of the other nodes to recover. */
    public boolean losesData() {
        return this == DAMAGE || this == WIPE;
    }

    @Override
    public String toString() {
        return text;
    }
}
