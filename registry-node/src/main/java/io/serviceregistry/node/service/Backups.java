package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.time.Clock;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Authorizes backup requests and provides the state to back up. Thread-safe and non-blocking. */
public final class Backups {
    private final String version;
    private final Reads reads;
    private final AdmissionControl admission;
    private final Clock clock;

    public Backups(String version, ReadConsistency reads, AdmissionControl admission, Clock clock) {
        this.version = version;
        this.reads = new Reads(reads, admission);
        this.admission = admission;
        this.clock = clock;
    }

    /**
     * Returns an immutable view of the state to back up, so that the registry keeps serving during the backup.
     *
     * @return a future that fails like any other read
     * @throws InvalidFieldException if the read options contradict each other
     * @throws NotServingException if the caller must use another node
     */
    public CompletableFuture<ReadView> state(Caller caller, ReadOptions read) {
        read.check("read");
        Pass pass = admission.admitRead(caller, Action.BACK_UP, read, Need.of(Verb.ADMIN, Scope.EVERYTHING));
        return admission
                .audit(pass, () -> "back up")
                .of(reads.view(pass, read), from -> OptionalLong.of(from.state().revision()));
    }

    /** Returns the software version of this node. */
    public String version() {
        return version;
    }

    /** Returns the wall-clock time, for display only. */
    public long wallMillis() {
        return clock.wallMillis();
    }
}
