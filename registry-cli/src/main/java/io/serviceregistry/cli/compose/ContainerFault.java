package io.serviceregistry.cli.compose;

/** What can be done to a node's container. */
public enum ContainerFault {
    /** Its process is killed; it is started again. */
    KILL("kill"),
    /** Its processes are stopped in their tracks. */
    PAUSE("pause"),
    /** Its container is taken off its networks: neither nodes nor clients reach it. */
    DISCONNECT("disconnection"),
    /** A third of the packets that come in are dropped. Needs root on the machine of the engine, {@code nsenter} and {@code iptables}. */
    LOSS("packet loss"),
    /** The node is killed, and its log ends in a half-written record, as after a power cut. */
    TEAR("torn write"),
    /** The node is killed, and a bit of its log is flipped. */
    DAMAGE("damaged log"),
    /** The node is killed, and its data directory is emptied. Needs automatic member replacement. */
    WIPE("wiped disk");

    private final String text;

    ContainerFault(String text) {
        this.text = text;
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
