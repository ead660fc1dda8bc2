package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.output.json.InstanceJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.InstanceFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.internal.sync.KubeImportMarks;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** Lists the instances that stay healthy after their process has gone, for {@code discover --unchecked}. */
final class UncheckedInstances {
    /** The time to transfer all instances of the largest cluster. */
    private static final Duration MAX_SNAPSHOT_DURATION = Duration.ofMinutes(2);

    private UncheckedInstances() {}

    /** Prints those that match a query, oldest first. The snapshot of a watch takes one request for any number of services. */
    static void print(CliInvocationContext session, WatchQuery query) {
        // Unlike a watch, this read fails within the timeout of the command, and it tells the registry time.
        AnswerHeader header = session.client()
                .listServices(new ServicesQuery(query.namespace(), 1, "", query.read()))
                .header();
        List<Instance> found;
        try (InstanceWatch watch = session.client().watch(query)) {
            found = watch.awaitSynced(MAX_SNAPSHOT_DURATION).all().stream()
                    .filter(instance -> isUnchecked(instance.spec()))
                    .sorted(Comparator.comparingLong(Instance::registeredAtMillis))
                    .toList();
        }
        Function<Instance, Duration> age =
                instance -> Duration.ofMillis(Math.max(0, header.registryTimeMillis() - instance.registeredAtMillis()));
        ObjectNode json =
                WriteResultJson.empty().put("namespace", query.namespace()).put("revision", header.revision());
        ArrayNode instances = json.putArray("instances");
        found.forEach(instance -> instances.add(InstanceJson.of(instance)
                .put("registered_for_millis", age.apply(instance).toMillis())));
        new PagedListing<>(found, header)
                .print(
                        session,
                        json,
                        rows -> InstanceFormatter.ages(rows, age),
                        "No unchecked instances in namespace " + query.namespace() + '.');
    }

    /** Kubernetes checks the instances that its bridge imports. */
    private static boolean isUnchecked(InstanceSpec spec) {
        return spec.lease().ttl() == null
                && spec.checks().isEmpty()
                && !spec.metadata().containsKey(KubeImportMarks.SOURCE_KEY);
    }
}
