package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.incident.PreservedService;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.jvm.JvmReports;
import io.serviceregistry.node.protocol.prometheus.MetricsScraper;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders the reports of {@code registryctl debug}. Operators pass them on to others, so they may contain names and addresses, but no
 * secret and no stored value. Thread-safe.
 */
record DiagnosticReports(
        NodeConfig config,
        ClusterTopology cluster,
        Supplier<CatalogView> views,
        MetricsScraper scraper,
        Executor executor) {
    /** Keeps each report of instances or services below a megabyte. */
    private static final int MAX_LINES = 1_000;

    /** Returns the reports by file name. */
    CompletableFuture<Map<String, String>> collect() {
        try {
            return CompletableFuture.supplyAsync(this::render, executor);
        } catch (RejectedExecutionException | OutOfMemoryError e) { // OutOfMemoryError: no thread could be started
            return CompletableFuture.failedFuture(new TooManyWaitingReadsException(NodeThreads.MAX_WAITING_SCRAPES));
        }
    }

    private Map<String, String> render() {
        return Map.of(
                "settings.txt",
                lines(config.effectiveSettings().stream()),
                "members.txt",
                lines(cluster.members().stream().map(each -> each.id() + ": " + each.addresses())),
                "metrics.txt",
                new String(scraper.scrape("", service -> true).body(), StandardCharsets.UTF_8),
                "changes.txt",
                changes(change -> true),
                "losses.txt",
                changes(change -> change.trace().lost()),
                "holds.txt",
                lines(PreservedService.listIn(views.get()).stream()
                        .limit(MAX_LINES)
                        .map(PreservedService::describe)),
                "jvm.txt",
                JvmReports.runtime(),
                "threads.txt",
                JvmReports.threads());
    }

    /** Omits the description of each change, because it can quote the output of a check. */
    private String changes(Predicate<ChangeHistoryRecord> wanted) {
        return lines(views.get().image().history().descendingMap().values().stream()
                .filter(wanted)
                .limit(MAX_LINES)
                .map(change -> Instant.ofEpochMilli(change.wallMillis()) + " revision " + change.revision() + " "
                        + change.key() + " " + change.reason() + change.trace().location()));
    }

    private static String lines(Stream<String> lines) {
        return lines.map(line -> line + "\n").collect(Collectors.joining());
    }
}
