package io.serviceregistry.node.sync.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry.Name;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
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
 * Blocking; confined to its {@link EurekaPeerReplicator}.
 */
final class EurekaExporter {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaExporter.class);

    /** Number of calls per replication batch. A batch of the largest instances stays below one megabyte. */
    private static final int BATCH_SIZE = 32;

    /** Eureka's default heartbeat interval, on which its self-preservation bases the expected number of renewals. */
    private static final Duration MAX_HEARTBEAT_INTERVAL = Duration.ofSeconds(30);

    /** How long a cancellation is retried. After that, the instance is left to the Eureka server's own eviction. */
    private static final Duration CANCEL_TIMEOUT = Duration.ofMinutes(10);

    private enum RegistrationState {
        /** The server may or may not have the instance. The registration is resent in the next round. */
        UNSURE,
        /** The server rejected the registration. It is resent after the next heartbeat. */
        REFUSED,
        TAKEN
    }

    private record SentInstance(
            EurekaListEntry listed, RegistrationState registration, Set<Name> overriddenWith, long heartbeatAtNanos) {}

    private final EurekaPeerClient peer;
    private final String clusterId;
    private final Clock clock;
    private final Map<Name, SentInstance> exported = new HashMap<>();

    /** Creates an exporter. The {@code removed} instances will be cancelled on the server, unless they have been registered again. */
    EurekaExporter(EurekaPeerClient peer, String clusterId, Clock clock, Stream<EurekaListEntry> removed) {
        this.peer = peer;
        this.clusterId = clusterId;
        this.clock = clock;
        removed.forEach(listed -> track(listed, RegistrationState.UNSURE, Set.of()));
    }

    /**
     * Registers the instances that the Eureka server does not have in their current state.
     *
     * <p>An override is sent as a plain status, which the server accepts from a peer and does not apply to
     * {@linkplain SharedEurekaInstanceIds other instances with the same id}. Only a copy with a unique id gets a real override, because its client
     * registers with the server.
     */
    void register(Collection<EurekaListEntry> instances, SharedEurekaInstanceIds ids) throws IOException {
        for (List<EurekaListEntry> batch :
                batches(instances.stream().filter(listed -> needsRegistration(listed, ids)))) {
            batch.forEach(listed -> track(listed, RegistrationState.UNSURE, Set.of()));
            Map<Name, Integer> overrideStatuses = sendOverrides(batch, ids);
            List<Integer> statuses = send(batch, listed -> EurekaPeerClient.call("Register", toRegister(listed, ids)));
            for (int i = 0; i < batch.size(); i++) {
                EurekaListEntry listed = batch.get(i);
                int overrideStatus = overrideStatuses.getOrDefault(listed.name(), HttpStatus.OK.code());
                int status = isDone(overrideStatus) ? statuses.get(i) : overrideStatus;
                track(
                        listed,
                        isDone(status) ? RegistrationState.TAKEN : RegistrationState.REFUSED,
                        ids.overriddenWith(listed));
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
     * {@link #cancelAllExcept}, which stops tracking these instances.
     */
    void handOverOverrides(Map<Name, EurekaListEntry> all, SharedEurekaInstanceIds ids) throws IOException {
        register(
                exported.keySet().stream()
                        .map(all::get)
                        .filter(current -> current != null
                                && !current.isLocal()
                                && SharedEurekaInstanceIds.isDisabledByOverride(current))
                        .toList(),
                ids);
    }

    /**
     * Sets or deletes overrides ahead of a registration, because the Eureka server keeps them across registrations. An override that
     * belongs to another instance with the same id is left in place.
     */
    private Map<Name, Integer> sendOverrides(List<EurekaListEntry> batch, SharedEurekaInstanceIds ids)
            throws IOException {
        List<EurekaListEntry> sent =
                batch.stream().filter(listed -> !ids.hasOverriddenCopy(listed)).toList();
        List<Integer> statuses = send(sent, listed -> {
            EurekaInstance instance = toRegister(listed, ids);
            return EurekaPeerClient.call(
                    instance.override() == EurekaStatus.UNKNOWN ? "DeleteStatusOverride" : "StatusUpdate", instance);
        });
        return IntStream.range(0, sent.size())
                .boxed()
                .collect(Collectors.toMap(i -> sent.get(i).name(), statuses::get));
    }

    private EurekaInstance toRegister(EurekaListEntry listed, SharedEurekaInstanceIds ids) {
        EurekaInstance entry = listed.isLocal() ? listed.toEureka().sentBy(clusterId) : listed.toEureka();
        return listed.isLocal() || ids.isShared(listed)
                ? entry.withStatus(entry.status(), EurekaStatus.UNKNOWN)
                : entry;
    }

    /** Sends the heartbeats that are due. Instances that the server reports as missing are left for {@link #register}. */
    void renew(Collection<EurekaListEntry> instances) throws IOException {
        Stream<SentInstance> known =
                instances.stream().map(listed -> exported.get(listed.name())).filter(Objects::nonNull);
        for (List<SentInstance> batch : batches(known.filter(last -> isOverdue(last, Duration.ZERO)))) {
            List<Integer> statuses =
                    send(batch.stream().map(SentInstance::listed).toList(), "Heartbeat");
            for (int i = 0; i < batch.size(); i++) {
                onHeartbeatResponse(batch.get(i), statuses.get(i));
            }
        }
    }

    /**
     * Handles the Eureka server's response to a heartbeat. An instance of another protocol has no real timestamp, so it always loses
     * against a record that a Eureka client left under the same id; that record is cancelled first.
     */
    private void onHeartbeatResponse(SentInstance last, int status) throws IOException {
        EurekaListEntry listed = last.listed();
        boolean shadowed = status == HttpStatus.CONFLICT.code()
                && !EurekaMapper.isEurekaRegistered(listed.instance())
                && listed.view().countsAsHealthy();
        if (shadowed) {
            var unused = send(List.of(listed), "Cancel");
        }
        boolean accepted =
                last.registration() == RegistrationState.TAKEN && status != HttpStatus.NOT_FOUND.code() && !shadowed;
        exported.put(
                listed.name(),
                new SentInstance(
                        listed,
                        accepted ? RegistrationState.TAKEN : RegistrationState.UNSURE,
                        last.overriddenWith(),
                        nextHeartbeatNanos(listed)));
    }

    /**
     * Cancels the exported instances that are not in {@code all}. A Eureka server cancels by id regardless of timestamps, so a heartbeat is
     * sent first: a 409 shows that the server has a newer record, which must stay.
     */
    void cancelAllExcept(Map<Name, EurekaListEntry> all) throws IOException {
        exported.values().removeIf(last -> {
            EurekaListEntry current = all.get(last.listed().name());
            return current == null
                    ? isOverdue(last, CANCEL_TIMEOUT)
                    : !current.isLocal(); // its client has moved to Eureka
        });
        for (List<EurekaListEntry> batch : batches(exported.values().stream()
                .map(SentInstance::listed)
                .filter(listed -> !all.containsKey(listed.name())))) {
            sendAndForget(batch, "Heartbeat", status -> status == HttpStatus.CONFLICT.code());
            sendAndForget(
                    batch.stream()
                            .filter(listed -> exported.containsKey(listed.name()))
                            .toList(),
                    "Cancel",
                    EurekaExporter::isDone);
        }
    }

    private void sendAndForget(List<EurekaListEntry> batch, String action, IntPredicate when) throws IOException {
        List<Integer> statuses = send(batch, action);
        for (int i = 0; i < batch.size(); i++) {
            if (when.test(statuses.get(i))) {
                exported.remove(batch.get(i).name());
            }
        }
    }

    private List<Integer> send(List<EurekaListEntry> batch, String action) throws IOException {
        return send(batch, listed -> EurekaPeerClient.call(action, listed.toEureka()));
    }

    private List<Integer> send(List<EurekaListEntry> batch, Function<EurekaListEntry, ObjectNode> call)
            throws IOException {
        return batch.isEmpty() ? List.of() : peer.send(batch.stream().map(call).toList());
    }

    private boolean needsRegistration(EurekaListEntry listed, SharedEurekaInstanceIds ids) {
        SentInstance last = exported.get(listed.name());
        return last == null
                || last.registration() == RegistrationState.UNSURE
                || !last.listed().version().equals(listed.version())
                || !last.overriddenWith().equals(ids.overriddenWith(listed));
    }

    private boolean isOverdue(SentInstance last, Duration by) {
        return clock.monotonicNanos() - last.heartbeatAtNanos() >= by.toNanos();
    }

    /** Records the registration state of an instance. Only an accepted registration postpones the next heartbeat. */
    private void track(EurekaListEntry listed, RegistrationState registration, Set<Name> overriddenWith) {
        SentInstance last = exported.get(listed.name());
        long atNanos = last == null || registration == RegistrationState.TAKEN
                ? nextHeartbeatNanos(listed)
                : last.heartbeatAtNanos();
        exported.put(listed.name(), new SentInstance(listed, registration, overriddenWith, atNanos));
    }

    private long nextHeartbeatNanos(EurekaListEntry listed) {
        EurekaInstance instance = EurekaMapper.instance(listed.instance());
        Duration interval = Collections.min(
                List.of(instance.renewalInterval(), instance.ttl().dividedBy(3), MAX_HEARTBEAT_INTERVAL));
        return clock.monotonicNanos() + interval.toNanos();
    }

    private static boolean isDone(int status) {
        return HttpStatus.valueOf(status).isSuccess() || status == HttpStatus.NOT_FOUND.code();
    }

    private static <T> List<List<T>> batches(Stream<T> items) {
        List<T> all = items.toList();
        return IntStream.iterate(0, from -> from < all.size(), from -> from + BATCH_SIZE)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + BATCH_SIZE)))
                .toList();
    }
}
