package io.serviceregistry.bench.benchmark.fleet;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.serviceregistry.bench.report.ResultTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of one phase of one fleet. The component names are the keys of the JSON file.
 *
 * @param recoverySeconds from the start of the phase until all clients had renewed and synced, or null if they did not
 * @param errors the reasons other than expiries for which the phase failed
 * @param replicas null without replicas; otherwise {@code cpu} and {@code residentMib} cover only the voters
 */
record FleetPhaseResult(
        String fleet,
        String phase,
        int clients,
        @Nullable Double recoverySeconds,
        FleetLosses.Counts losses,
        CpuUse cpu,
        SocketUse sockets,
        long generatorLagMillis,
        double connectionsPerClient,
        List<Long> residentMib,
        List<Long> clientsPerNode,
        List<String> errors,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FleetReplicaResult replicas) {

    /** The mean and the total CPU use from the start of a phase until the recovery. */
    record CpuUse(double serverCores, double generatorCores, double serverSeconds, double generatorSeconds) {}

    /** The connection attempts from the start of a phase until the recovery, and those of them that succeeded. */
    record SocketUse(double dialsPerClient, double openedPerClient) {}

    /** Returns one line for each reason for which the phase failed. */
    List<String> failures() {
        List<String> failures = new ArrayList<>(errors);
        if (losses.expired() > 0 || losses.leftEvents() > 0) {
            failures.add(losses.expired() + " live leases expired, with " + losses.leftEvents() + " false LEFT events");
        }
        // Starting clients abandon slow handshakes, which are no established connections.
        if (replicas != null && replicas.closedConnections() > 0 && !phase.equals(FleetPhase.START.toString())) {
            failures.add(replicas.closedConnections() + " connections to replicas were lost");
        }
        return failures.stream()
                .map(failure -> fleet + ' ' + phase + ": " + failure)
                .toList();
    }

    /** Returns the table of the phases, followed by that of their replicas if they have any. */
    static String tables(List<FleetPhaseResult> results) {
        boolean withReplicas = results.stream().anyMatch(result -> result.replicas != null);
        return table(results) + (withReplicas ? "\n" + FleetReplicaResult.table(results) : "");
    }

    private static ResultTable table(List<FleetPhaseResult> results) {
        ResultTable table = new ResultTable(
                "phase",
                "seconds",
                "expired",
                "LEFT",
                "server cores",
                "us/s/client",
                "resident MiB",
                "conn/client",
                "clients/node",
                "generator cores",
                "lag ms",
                "server CPU s",
                "generator CPU s",
                "dials/client",
                "opened/client");
        for (FleetPhaseResult result : results) {
            table.row(
                    result.fleet + ' ' + result.phase,
                    Objects.requireNonNullElse(result.recoverySeconds, Double.NaN),
                    result.losses.expired(),
                    result.losses.leftEvents(),
                    result.cpu.serverCores(),
                    result.cpu.serverCores() * 1e6 / result.clients,
                    perNode(result.residentMib),
                    result.connectionsPerClient,
                    perNode(result.clientsPerNode),
                    result.cpu.generatorCores(),
                    result.generatorLagMillis,
                    result.cpu.serverSeconds(),
                    result.cpu.generatorSeconds(),
                    result.sockets.dialsPerClient(),
                    result.sockets.openedPerClient());
        }
        return table;
    }

    static String perNode(List<Long> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining("/"));
    }
}
