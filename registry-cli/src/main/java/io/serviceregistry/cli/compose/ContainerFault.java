package io.serviceregistry.cli.compose;

/** A kind of fault that can be injected into a node's container. */
public enum ContainerFault {
    /** Kills the node's process, and later restarts it. */
    KILL("kill"),
    /** Freezes all processes of the container. */
    PAUSE("pause"),
    /** Disconnects the container from its networks, so that neither nodes nor clients can reach it. */
    DISCONNECT("disconnection"),
    /** Drops a third of the incoming packets. Requires root on the Docker host, {@code nsenter} and {@code iptables}. */
    LOSS("packet loss"),
    /** Blocks the connections that other nodes open to the node, but not its own. Has the requirements of {@link #LOSS}. */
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
    WIPE("wiped disk");

    private final String text;

    ContainerFault(String text) {
        this.text = text;
    }

    boolean needsFirewall() {
        return this == LOSS || this == ONEWAY || this == CUT;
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
