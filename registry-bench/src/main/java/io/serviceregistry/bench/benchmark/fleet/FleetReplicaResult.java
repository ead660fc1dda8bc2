package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.report.ResultTable;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The part of a phase's result that concerns read replicas. The component names are the keys of the JSON file.
 *
 * @param cores the mean CPU use of all replicas together until the recovery
 * @param heapKibPerClient the growth of the replicas' live heaps since before the clients started; only in the last phase
 * @param votersReadySeconds from the kill until each voter had served a linearizable read; only in a restart
 * @param renewedAfterReadySeconds from then until every client had renewed; negative if a majority of the voters was enough
 */
record FleetReplicaResult(
        double cores,
        List<Long> residentMib,
        @Nullable Double heapKibPerClient,
        int closedConnections,
        int openedConnections,
        @Nullable Double votersReadySeconds,
        @Nullable Double renewedAfterReadySeconds) {

    static ResultTable table(List<FleetPhaseResult> phases) {
        ResultTable table = new ResultTable(
                "replicas",
                "cores",
                "us/s/client",
                "resident MiB",
                "heap KiB/client",
                "closed",
                "opened",
                "voters ready s",
                "then renewed s");
        for (FleetPhaseResult phase : phases) {
            FleetReplicaResult result = Objects.requireNonNull(phase.replicas());
            table.row(
                    phase.fleet() + ' ' + phase.phase(),
                    result.cores,
                    result.cores * 1e6 / phase.clients(),
                    FleetPhaseResult.perNode(result.residentMib),
                    Objects.requireNonNullElse(result.heapKibPerClient, Double.NaN),
                    result.closedConnections,
                    result.openedConnections,
                    Objects.requireNonNullElse(result.votersReadySeconds, Double.NaN),
                    Objects.requireNonNullElse(result.renewedAfterReadySeconds, Double.NaN));
        }
        return table;
    }
}
