package io.serviceregistry.node.testkit;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A fault handler that records fatal errors instead of stopping the process. */
public final class RecordingFaultHandler implements FaultHandler {
    /** A recorded fatal error. */
    public record Fault(
            FaultKind kind, String what, @Nullable Throwable cause) {}

    private final List<Fault> faults = new CopyOnWriteArrayList<>();

    /** Returns the fatal errors reported so far. */
    public List<Fault> faults() {
        return faults;
    }

    @Override
    public void onFault(FaultKind kind, String what, @Nullable Throwable cause) {
        faults.add(new Fault(kind, what, cause));
    }
}
