package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.eureka.Listed.Name;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the registry's own instances to one Eureka server. Tracks the state that was last sent instead of queueing changes, so after an
 * outage of any length the server receives only the difference. Each step is independent, and a failed step is retried in the next round.
 * Blocking; confined to its {@link PeerLink}.
 */
final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** Number of calls per replication batch. A batch of the largest instances stays below one megabyte. */
    private static final int PER_BATCH = 32;

    /** Eureka's default heartbeat interval, on which its self-preservation bases the expected number of renewals. */
    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(30);

    /** How long a cancellation is retried. After that, the instance is left to the Eureka server's own eviction. */
    private static final Duration CANCEL_WITHIN = Duration.ofMinutes(10);

    private enum Registration {
        /** The server may or may not have the instance. The registration is resent in the next round. */
        UNSURE,
        /** The server rejected the registration. It is resent after the next heartbeat. */
        REFUSED,
        TAKEN
    }

    private record Told(Listed listed, Registration registration, Set<Name> overriddenWith, long heartbeatAtNanos) {}

    private final EurekaPeer peer;
    private final String clusterId;
    private final Clock clock;
    private final Map<Name, Told> told = new HashMap<>();

    /** Creates an exporter. The {@code removed} instances will be cancelled on the server, unless they have been registered again. */
    Outbox(EurekaPeer peer, String clusterId, Clock clock, Stream<Listed> removed) {
        this.peer = peer;
        this.clusterId = clusterId;
        this.clock = clock;
        removed.forEach(listed -> note(listed, Registration.UNSURE, Set.of()));
    }

    /**
     * Registers the instances that the Eureka server does not have in their current state.
     *
     * <p>An override is sent as a plain status, which the server accepts from a peer and does not apply to
     * {@linkplain SharedIds other instances with the same id}. Only a copy with a unique id gets a real override, because its client
     * registers with the server.
     */
    void register(Collection<Listed> instances, SharedIds ids) throws IOException {
        for (List<Listed> batch : batches(instances.stream().filter(listed -> isNews(listed, ids)))) {
            batch.forEach(listed -> note(listed, Registration.UNSURE, Set.of()));
            Map<Name, Integer> ofOverrides = sendOverrides(batch, ids);
            List<Integer> statuses = send(batch, listed -> EurekaPeer.call("Register", toRegister(listed, ids)));
            for (int i = 0; i < batch.size(); i++) {
                Listed listed = batch.get(i);
                int ofOverride = ofOverrides.getOrDefault(listed.name(), HttpStatus.OK.code());
                int status = isDone(ofOverride) ? statuses.get(i) : ofOverride;
                note(listed, isDone(status) ? Registration.TAKEN : Registration.REFUSED, ids.overriddenWith(listed));
                if (!isDone(status)) {
                    LOG.warn(
                            "Eureka at {} rejected the registration of {} with status {}",
                            peer.url(),
                            listed.instance().key(),
                            status);
                }
            }
        }
    }

    /**
     * Sends the Eureka server the status overrides of instances whose clients have moved to it. Must be called before
     * {@link #cancelAllBut}, which stops tracking these instances.
     */
    void handOverOverrides(Map<Name, Listed> all, SharedIds ids) throws IOException {
        register(
                told.keySet().stream()
                        .map(all::get)
                        .filter(now -> now != null && !now.isOwn() && SharedIds.isTakenOut(now))
                        .toList(),
                ids);
    }

    /**
     * Sets or deletes overrides ahead of a registration, because the Eureka server keeps them across registrations. An override that
     * belongs to another instance with the same id is left in place.
     */
    private Map<Name, Integer> sendOverrides(List<Listed> batch, SharedIds ids) throws IOException {
        List<Listed> sent =
                batch.stream().filter(listed -> !ids.hasOverriddenCopy(listed)).toList();
        List<Integer> statuses = send(sent, listed -> {
            EurekaInstance instance = toRegister(listed, ids);
            return EurekaPeer.call(
                    instance.override() == EurekaStatus.UNKNOWN ? "DeleteStatusOverride" : "StatusUpdate", instance);
        });
        return IntStream.range(0, sent.size())
                .boxed()
                .collect(Collectors.toMap(i -> sent.get(i).name(), statuses::get));
    }

    private EurekaInstance toRegister(Listed listed, SharedIds ids) {
        EurekaInstance shown = listed.isOwn() ? listed.shown().sentBy(clusterId) : listed.shown();
        return listed.isOwn() || ids.isShared(listed) ? shown.withStatus(shown.status(), EurekaStatus.UNKNOWN) : shown;
    }

    /** Sends the heartbeats that are due. Instances that the server reports as missing are left for {@link #register}. */
    void renew(Collection<Listed> instances) throws IOException {
        Stream<Told> known =
                instances.stream().map(listed -> told.get(listed.name())).filter(Objects::nonNull);
        for (List<Told> batch : batches(known.filter(last -> isOverdue(last, Duration.ZERO)))) {
            List<Integer> statuses = send(batch.stream().map(Told::listed).toList(), "Heartbeat");
            for (int i = 0; i < batch.size(); i++) {
                renewed(batch.get(i), statuses.get(i));
            }
        }
    }

    /**
     * Handles the Eureka server's response to a heartbeat. An instance of another protocol has no real timestamp, so it always loses
     * against a record that a Eureka client left under the same id; that record is cancelled first.
     */
    private void renewed(Told last, int status) throws IOException {
        Listed listed = last.listed();
        boolean hidden = status == HttpStatus.CONFLICT.code()
                && !EurekaMapper.isOfEureka(listed.instance())
                && listed.view().answersAsHealthy();
        if (hidden) {
            var unused = send(List.of(listed), "Cancel");
        }
        boolean taken = last.registration() == Registration.TAKEN && status != HttpStatus.NOT_FOUND.code() && !hidden;
        told.put(
                listed.name(),
                new Told(
                        listed,
                        taken ? Registration.TAKEN : Registration.UNSURE,
                        last.overriddenWith(),
                        nextHeartbeatNanos(listed)));
    }

    /**
     * Cancels the exported instances that are not in {@code all}. A Eureka server cancels by id regardless of timestamps, so a heartbeat is
     * sent first: a 409 shows that the server has a newer record, which must stay.
     */
    void cancelAllBut(Map<Name, Listed> all) throws IOException {
        told.values().removeIf(last -> {
            Listed now = all.get(last.listed().name());
            return now == null ? isOverdue(last, CANCEL_WITHIN) : !now.isOwn(); // its client has moved to Eureka
        });
        for (List<Listed> batch :
                batches(told.values().stream().map(Told::listed).filter(listed -> !all.containsKey(listed.name())))) {
            forget(batch, "Heartbeat", status -> status == HttpStatus.CONFLICT.code());
            forget(
                    batch.stream()
                            .filter(listed -> told.containsKey(listed.name()))
                            .toList(),
                    "Cancel",
                    Outbox::isDone);
        }
    }

    private void forget(List<Listed> batch, String action, IntPredicate when) throws IOException {
        List<Integer> statuses = send(batch, action);
        for (int i = 0; i < batch.size(); i++) {
            if (when.test(statuses.get(i))) {
                told.remove(batch.get(i).name());
            }
        }
    }

    private List<Integer> send(List<Listed> batch, String action) throws IOException {
        return send(batch, listed -> EurekaPeer.call(action, listed.shown()));
    }

    private List<Integer> send(List<Listed> batch, Function<Listed, ObjectNode> call) throws IOException {
        return batch.isEmpty() ? List.of() : peer.send(batch.stream().map(call).toList());
    }

    private boolean isNews(Listed listed, SharedIds ids) {
        Told last = told.get(listed.name());
        return last == null
                || last.registration() == Registration.UNSURE
                || !last.listed().version().equals(listed.version())
                || !last.overriddenWith().equals(ids.overriddenWith(listed));
    }

    private boolean isOverdue(Told last, Duration by) {
        return clock.monotonicNanos() - last.heartbeatAtNanos() >= by.toNanos();
    }

    /** Records the registration state of an instance. Only an accepted registration postpones the next heartbeat. */
    private void note(Listed listed, Registration registration, Set<Name> overriddenWith) {
        Told last = told.get(listed.name());
        long atNanos = last == null || registration == Registration.TAKEN
                ? nextHeartbeatNanos(listed)
                : last.heartbeatAtNanos();
        told.put(listed.name(), new Told(listed, registration, overriddenWith, atNanos));
    }

    private long nextHeartbeatNanos(Listed listed) {
        EurekaInstance instance = EurekaMapper.instance(listed.instance());
        Duration interval = Collections.min(
                List.of(instance.renewalInterval(), instance.ttl().dividedBy(3), LONGEST_INTERVAL));
        return clock.monotonicNanos() + interval.toNanos();
    }

    private static boolean isDone(int status) {
        return HttpStatus.valueOf(status).isSuccess() || status == HttpStatus.NOT_FOUND.code();
    }

    private static <T> List<List<T>> batches(Stream<T> items) {
        List<T> all = items.toList();
        return IntStream.iterate(0, from -> from < all.size(), from -> from + PER_BATCH)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + PER_BATCH)))
                .toList();
    }
}
