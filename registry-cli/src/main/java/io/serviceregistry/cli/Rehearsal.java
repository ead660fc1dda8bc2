package io.serviceregistry.cli;

/** Loads the classes that common commands need, for {@code bin/class-archive}. */
final class Rehearsal {
    private Rehearsal() {}

    /** Exits with 0 when it is done. */
    public static void main(String[] args) {
        Main.run("--address", "127.0.0.1:1", "--timeout", "300ms", "discover", "nothing");
        System.exit(0);
    }
}
