package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.time.Clock;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Authorizes backup requests and provides the state to back up. Thread-safe and non-blocking. */
public final class BackupOperations {
    private final String version;
    private final AuthorizedCatalogReader reads;
    private final AdmissionControl admission;
    private final Clock clock;

    public BackupOperations(String version, ConsistentViewProvider reads, AdmissionControl admission, Clock clock) {
        this.version = version;
        this.reads = new AuthorizedCatalogReader(reads, admission);
        this.admission = admission;
        this.clock = clock;
    }

    /**
     * Returns an immutable view of the state to back up, so that the registry keeps serving during the backup.
     *
     * @return a future that fails like any other read
     * @throws FieldValidationException if the read options contradict each other
     * @throws NotServingException if the caller must use another node
     */
    public CompletableFuture<AuthorizedReadView> state(ApiCaller caller, ReadConsistencyParameters read) {
        read.check("read");
        AdmittedRequest ticket = admission.admitRead(caller, ApiRequestKind.BACK_UP, read, RequiredPermission.BACK_UP);
        return admission
                .audit(ticket, () -> "back up")
                .track(
                        reads.view(ticket, read),
                        from -> OptionalLong.of(from.state().revision()));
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
