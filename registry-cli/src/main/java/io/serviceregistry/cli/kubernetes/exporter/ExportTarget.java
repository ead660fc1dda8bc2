package io.serviceregistry.cli.kubernetes.exporter;

import io.serviceregistry.cli.kubernetes.model.KubeName;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceState;
import io.serviceregistry.cli.kubernetes.sync.CopyTarget;
import io.serviceregistry.client.Instance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One kind of Kubernetes object into which {@link KubeExporter} writes the instances of exported Services. Used by one thread.
 *
 * @param <K> the key of a part of such an object, usually an endpoint
 * @param <V> the content of that part
 */
interface ExportTarget<K, V> extends CopyTarget<K, V, V> {
    /** Returns the originals of a Service, and reports each instance that cannot be exported. */
    Map<K, V> map(KubeService service, Collection<Instance> instances, Consumer<String> skipped);

    /** Accepts the latest state of a Service from the watches. */
    void observe(KubeName service, KubeServiceState state);

    /** Suspends the writes to these namespaces, because a write that is based on stale objects would list wrong endpoints. */
    void setDisconnected(Set<String> namespaces);

    /** Stops relying on writes that the watch has not confirmed in time, and returns their Services. */
    List<KubeName> expireWrites();

    /** Returns the keys of the copies of a Service. */
    Set<K> keys(KubeName service);
}
