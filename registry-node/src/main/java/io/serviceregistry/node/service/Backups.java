package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.time.Clock;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Finds the state that a backup is made of. Thread-safe, never blocks. */
public final class Backups {
    private final String version;
    private final Reads reads;
    private final AdmissionControl admission;
    private final Clock clock;

    /**
     * Of a node.
     *
     * @param version the node's
     */
    public Backups(String version, ReadConsistency reads, AdmissionControl admission, Clock clock) {
        this.version = version;
        this.reads = new Reads(reads, admission);
        this.admission = admission;
        this.clock = clock;
    }

    /**
     * The state to write: immutable, so that the registry goes on meanwhile.
     *
     * @return completes exceptionally as every read does
     * @throws InvalidFieldException when the options contradict each other
     * @throws NotServingException when another node must be asked
     */
    public CompletableFuture<ReadView> state(Caller caller, ReadOptions read) {
        read.check("read");
        Pass pass = admission.admitRead(caller, Action.BACK_UP, read, Need.of(Verb.ADMIN, Scope.EVERYTHING));
        return admission
                .audit(pass, () -> "back up")
                .of(reads.view(pass, read), from -> OptionalLong.of(from.state().revision()));
    }

    /** The version of this node. */
    public String version() {
        return version;
    }

    /** The wall time, for people. */
    public long wallMillis() {
        return clock.wallMillis();
    }
}
