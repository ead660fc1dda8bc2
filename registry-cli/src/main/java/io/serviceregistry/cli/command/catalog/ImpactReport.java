package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.ConsumerPage;
import io.serviceregistry.client.ConsumersQuery;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceImpact;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The services that an override takes most healthy instances from, with their consumers. */
final class ImpactReport {
    /** The number of services whose consumers are listed. Each takes a request to every node. */
    private static final int MAX_LOOKUPS = 20;

    private static final int MAX_NAMES = 8;

    /** @param consumers null if they are unknown */
    private record Row(ServiceImpact impact, @Nullable List<String> consumers) {}

    private final List<Row> rows = new ArrayList<>();

    ImpactReport(RegistryClient client, List<ServiceImpact> services) {
        // In parallel, because each waits for an unreachable node.
        List<CompletableFuture<Row>> lookups = services.stream()
                .limit(MAX_LOOKUPS)
                .map(service -> client.async()
                        .listConsumers(ConsumersQuery.of(service.service())
                                .withNamespace(service.namespace())
                                .withPageSize(PagedListing.PAGE_SIZE))
                        .handle((page, failure) -> new Row(service, failure == null ? names(page) : null)))
                .toList();
        lookups.forEach(lookup -> rows.add(lookup.join()));
        services.stream().skip(MAX_LOOKUPS).forEach(service -> rows.add(new Row(service, null)));
    }

    List<String> lines() {
        TextTable table = new TextTable("SERVICE", "HEALTHY", "AFTER", "CONSUMERS");
        for (Row row : rows) {
            List<String> names = row.consumers();
            table.row(
                    name(row.impact()),
                    row.impact().healthyBefore(),
                    row.impact().healthyAfter(),
                    names == null ? "unknown" : names.isEmpty() ? "none seen" : abbreviate(names));
        }
        return rows.isEmpty() ? List.of() : table.lines(ColorMode.PLAIN);
    }

    ArrayNode json() {
        ArrayNode list = WriteResultJson.empty().arrayNode();
        for (Row row : rows) {
            ServiceImpact impact = row.impact();
            ObjectNode json = list.addObject()
                    .put("namespace", impact.namespace())
                    .put("service", impact.service())
                    .put("healthy_before", impact.healthyBefore())
                    .put("healthy_after", impact.healthyAfter())
                    .putNull("consumers");
            if (row.consumers() != null) {
                row.consumers().forEach(json.putArray("consumers")::add);
            }
        }
        return list;
    }

    static String name(ServiceImpact impact) {
        return impact.namespace() + '/' + impact.service();
    }

    static String abbreviate(List<String> names) {
        return names.size() <= MAX_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES)) + " and " + (names.size() - MAX_NAMES) + " more";
    }

    private static List<String> names(ConsumerPage page) {
        return page.consumers().stream()
                .map(ImpactReport::consumerName)
                .distinct()
                .toList();
    }

    private static String consumerName(ConsumerPage.Usage usage) {
        if (!usage.reportedService().isEmpty()) {
            return usage.reportedService() + " (self-reported)";
        }
        return usage.caller().equals("anonymous") ? usage.address() : usage.caller();
    }
}
