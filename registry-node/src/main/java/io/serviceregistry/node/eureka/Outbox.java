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
 * Brings one Eureka server up to date with the registry's own instances. It keeps what the server was told, and no queue: however long
 * the server is away, it then gets the difference. Each step stands alone, and what fails is due again. Blocks; confined to its {@link
 * PeerLink}.
 */
final class Outbox {
    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    /** Of the largest instances, these stay below a megabyte. */
    private static final int PER_BATCH = 32;

    /** Eureka's default, by which its self-preservation counts. */
    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(30);

    /** A cancel that a server has not taken by then is left to its own eviction. */
    private static final Duration CANCEL_WITHIN = Duration.ofMinutes(10);

    private enum Registration {
        /** The server may have it or not: sent again at once. */
        UNSURE,
        /** Sent again after the next heartbeat. */
        REFUSED,
        TAKEN
    }

    private record Told(Listed listed, Registration registration, Set<Name> overriddenWith, long heartbeatAtNanos) {}

    private final EurekaPeer peer;
    private final String clusterId;
    private final Clock clock;
    private final Map<Name, Told> told = new HashMap<>();

    /** {@code removed} are cancelled unless they are there again. */
    Outbox(EurekaPeer peer, String clusterId, Clock clock, Stream<Listed> removed) {
        this.peer = peer;
        this.clusterId = clusterId;
        this.clock = clock;
        removed.forEach(listed -> note(listed, Registration.UNSURE, Set.of()));
    }

    /**
     * Registers the instances that the server does not have in their current state.
     *
     * <p>An override is sent as a plain status, which the server accepts from a peer and does not apply to {@linkplain SharedIds other
     * instances with the same id}. Only a copy with an id of its own gets a real override, because its client registers with the server.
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
                            "Eureka at {} refuses {} with {}",
                            peer.url(),
                            listed.instance().key(),
                            status);
                }
            }
        }
    }

    /** Gives the server the overrides of instances whose clients have moved there. Call it before {@link #cancelAllBut} forgets them. */
    void handOverOverrides(Map<Name, Listed> all, SharedIds ids) throws IOException {
        register(
                told.keySet().stream()
                        .map(all::get)
                        .filter(now -> now != null && !now.isOwn() && SharedIds.isTakenOut(now))
                        .toList(),
                ids);
    }

    /** The server keeps an override across registrations, so it is set or deleted first. That of another instance is left in place. */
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

    /** Sends the heartbeats that are due. Instances that the server turns out to lack are left to {@link #register}. */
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

    /** An instance of another door has no timestamp to win with: the record that its id had as a client of Eureka must go first. */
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

    /** Cancels what is not among these. A server cancels whatever has the id, but answers a heartbeat with 409 when that is newer. */
    void cancelAllBut(Map<Name, Listed> all) throws IOException {
        told.values().removeIf(last -> {
            Listed now = all.get(last.listed().name());
            return now == null ? isOverdue(last, CANCEL_WITHIN) : !now.isOwn(); // it has moved there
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

    /** Only a registration that is taken stands for a heartbeat. */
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
