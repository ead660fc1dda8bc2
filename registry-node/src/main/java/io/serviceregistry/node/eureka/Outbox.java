package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.eureka.Listed.Name;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one Eureka server up to date with the registry's own instances. It keeps what the server was told, and no queue: however long
 * the server is away, it then gets the difference. Blocks; confined to its {@link PeerLink}.
 */
final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** Of the largest instances, two calls each, these stay below a megabyte. */
    private static final int PER_BATCH = 32;

    /** Eureka's default, by which its self-preservation counts. */
    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(30);

    private record Told(Listed listed, long heartbeatAtNanos) {}

    private final EurekaPeer peer;
    private final String clusterId;
    private final Clock clock;
    private final Map<Name, Told> told = new HashMap<>();

    /** {@code removed} are those that a former leader may not have cancelled any more. */
    Outbox(EurekaPeer peer, String clusterId, Clock clock, Collection<Listed> removed) {
        this.peer = peer;
        this.clusterId = clusterId;
        this.clock = clock;
        removed.stream().filter(Outbox::isOwn).forEach(this::note);
    }

    /** Sends what is due when these are all instances. What fails is due again. */
    void send(SortedMap<Name, Listed> all) throws IOException {
        told.keySet().removeIf(name -> all.containsKey(name) && !isOwn(all.get(name))); // it has moved there
        List<Listed> changed = new ArrayList<>();
        List<Listed> due = new ArrayList<>();
        long nowNanos = clock.monotonicNanos();
        all.values().stream().filter(Outbox::isOwn).forEach(listed -> {
            Told last = told.get(listed.name());
            if (last == null || !last.listed().version().equals(listed.version())) {
                changed.add(listed);
            } else if (nowNanos - last.heartbeatAtNanos() >= 0) {
                due.add(listed);
            }
        });
        register(changed);
        cancel(told.values().stream().map(Told::listed).filter(listed -> !all.containsKey(listed.name())).toList());
        renew(due);
    }

    /** A server keeps an override through registrations, so each is preceded by what holds now. */
    void register(List<Listed> instances) throws IOException {
        exchange(instances, instance -> List.of(
                EurekaPeer.call(instance.override() == EurekaStatus.UNKNOWN ? "DeleteStatusOverride" : "StatusUpdate", instance),
                EurekaPeer.call("Register", instance.copy() ? instance : instance.sentBy(clusterId))),
                (listed, status) -> {
                    if (!HttpStatus.valueOf(status).isSuccess()) { // tried again when its heartbeat is refused
                        LOG.warn("Eureka at {} refuses {} with {}", peer.url(), listed.instance().key(), status);
                    }
                    note(listed);
                });
    }

    private void renew(List<Listed> instances) throws IOException {
        List<Listed> unknown = new ArrayList<>();
        exchange(instances, "Heartbeat", (listed, status) -> {
            if (status == HttpStatus.NOT_FOUND.code()) {
                unknown.add(listed);
            } else {
                note(listed);
            }
        });
        register(unknown);
    }

    /** A server cancels whatever has the id. It answers a heartbeat with 409 when that is a newer registration. */
    private void cancel(List<Listed> instances) throws IOException {
        List<Listed> ours = new ArrayList<>();
        exchange(instances, "Heartbeat", (listed, status) -> {
            if (status == HttpStatus.CONFLICT.code()) {
                told.remove(listed.name());
            } else {
                ours.add(listed);
            }
        });
        exchange(ours, "Cancel", (listed, status) -> told.remove(listed.name()));
    }

    private void exchange(List<Listed> instances, String action, ObjIntConsumer<Listed> answered) throws IOException {
        exchange(instances, instance -> List.of(EurekaPeer.call(action, instance)), answered);
    }

    /** Each instance has equally many calls, and is answered with the status of its last. */
    private void exchange(List<Listed> instances, Function<EurekaInstance, List<ObjectNode>> calls, ObjIntConsumer<Listed> answered) throws IOException {
        for (int from = 0; from < instances.size(); from += PER_BATCH) {
            List<Listed> batch = instances.subList(from, Math.min(instances.size(), from + PER_BATCH));
            List<Integer> statuses = peer.send(batch.stream().map(Listed::shown).map(calls).flatMap(List::stream).toList());
            int each = statuses.size() / batch.size();
            for (int i = 0; i < batch.size(); i++) {
                answered.accept(batch.get(i), statuses.get((i + 1) * each - 1));
            }
        }
    }

    private void note(Listed listed) {
        EurekaInstance instance = EurekaMapper.instance(listed.instance());
        Duration interval = Collections.min(List.of(instance.renewalInterval(), instance.ttl().dividedBy(3), LONGEST_INTERVAL));
        told.put(listed.name(), new Told(listed, clock.monotonicNanos() + interval.toNanos()));
    }

    private static boolean isOwn(Listed listed) {
        return !EurekaMapper.isCopy(listed.instance());
    }
}
