package io.serviceregistry.examples.order;

import io.grpc.Status;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts the charged and failed orders since the last report. Thread-safe. */
final class OrderStats {

    private final Map<String, Integer> charged = new TreeMap<>();
    private int failed;
    private String lastFailure = "";

    synchronized void charged(String instanceId) {
        charged.merge(instanceId, 1, Integer::sum);
    }

    synchronized void failed(Status status) {
        failed++;
        lastFailure = status.getCode() + ": " + status.getDescription();
    }

    /** Returns the order counts as one human-readable line, and resets them. */
    synchronized String summarizeAndReset() {
        int orders =
                failed + charged.values().stream().mapToInt(Integer::intValue).sum();
        String byInstance = charged.entrySet().stream()
                .map(each -> each.getKey() + ' ' + each.getValue())
                .collect(Collectors.joining(", "));
        String line = "orders " + orders + ", failed " + failed
                + (failed == 0 ? "" : " (" + lastFailure + ')')
                + " | " + (byInstance.isEmpty() ? "none charged" : byInstance);
        charged.clear();
        failed = 0;
        return line;
    }
}
