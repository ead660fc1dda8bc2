package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.ConsulServiceNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Records the callers of Consul's catalog and health queries as consumers. Lists of names and queries about Consul nodes do not count. */
final class ConsulConsumers {
    /** The route that returns the health of all services, with which load balancers follow the whole catalog. */
    static final String ALL_CHECKS_ROUTE = "health/state/";

    private ConsulConsumers() {}

    static void recordRead(ConsulRequest call, BlockingQueryTopic topic, AuthorizedConsulCatalog authorized) {
        if (namesService(topic)) {
            authorized.readView().recordRead(service(topic, authorized));
        } else if (call.route().equals(ALL_CHECKS_ROUTE)) {
            authorized.readView().recordNamespaceRead(authorized.catalog().namespace());
        }
    }

    /** Records a blocking query as a watch that lasts until {@code wait} completes. */
    static void recordWatch(
            ConsulRequest call,
            BlockingQueryTopic topic,
            AuthorizedConsulCatalog authorized,
            CompletableFuture<?> wait) {
        if (namesService(topic)) {
            ServiceKey service = service(topic, authorized);
            if (authorized.readView().permissions().canDiscover(service)) {
                recordUntil(wait, authorized, List.of(service.service()));
            }
        } else if (call.route().equals(ALL_CHECKS_ROUTE)) {
            recordUntil(wait, authorized, List.of());
        }
    }

    private static void recordUntil(
            CompletableFuture<?> wait, AuthorizedConsulCatalog authorized, List<String> services) {
        Runnable recordEnd =
                authorized.readView().recordWatch(authorized.catalog().namespace(), services);
        var unused = wait.whenComplete((woken, failure) -> recordEnd.run());
    }

    private static boolean namesService(BlockingQueryTopic topic) {
        return topic.kind() == BlockingQueryTopic.Kind.SERVICE && !topic.name().isEmpty();
    }

    private static ServiceKey service(BlockingQueryTopic topic, AuthorizedConsulCatalog authorized) {
        return new ServiceKey(authorized.catalog().namespace(), ConsulServiceNames.toRegistry(topic.name()));
    }
}
