package io.serviceregistry.node.protocol.consul.kv;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.api.validation.LockAndKeyValidator;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.GoDurationParser;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Consul fields of a session. A Consul session is a native session named {@code consul/NODE}, whose attributes hold this record as JSON.
 * The component names are therefore a storage format. Immutable.
 *
 * @param ttl the TTL as the client wrote it, or empty
 * @param lockDelayNanos the lock delay as requested; at most a minute of it takes effect
 * @param checks the check ids of the deprecated field {@code Checks}, other than {@code serfHealth}
 * @param nodeRegistered true if an agent or {@code catalog/register} had registered the node, so that its removal ends the session
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record ConsulSession(
        String name,
        String node,
        String ttl,
        long lockDelayNanos,
        List<String> checks,
        List<String> nodeChecks,
        List<String> serviceChecks,
        boolean nodeRegistered) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String NAME_PREFIX = "consul/";
    private static final String SERF_HEALTH = StoredConsulNode.SERF_HEALTH;
    private static final Pattern UUID_FORMAT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** A session id that is never granted. It stands for any text that is not the UUID of a session. */
    private static final long UNKNOWN_ID = Long.MAX_VALUE;

    private static final Duration MIN_TTL = Duration.ofSeconds(10);
    private static final Duration MAX_TTL = Duration.ofDays(1);
    private static final Duration DEFAULT_LOCK_DELAY = Duration.ofSeconds(15);
    private static final Duration MAX_LOCK_DELAY = Duration.ofMinutes(1);

    /** Consul ends a session after twice its TTL. Clients rely on that: Patroni requests half of the TTL that it needs. */
    private static final int TTL_MULTIPLIER = 2;

    /** Consul reads a smaller number in {@code LockDelay} as seconds, and any other as nanoseconds. */
    private static final long MIN_LOCK_DELAY_NANOS = 1_000;

    /** Parses the body of {@code session/create}, apart from {@code Behavior}. */
    static ConsulSession parse(JsonNode json, String defaultNode) {
        ConsulJsonObject body = new ConsulJsonObject("body", json);
        List<String> checks = body.texts("Checks");
        List<String> nodeChecks = body.isPresent("NodeChecks") || hasField(json, "NodeChecks")
                ? body.texts("NodeChecks")
                : List.of(SERF_HEALTH);
        // Clients disable the default check with an empty or null Checks or NodeChecks.
        boolean noChecks = checks.isEmpty() && hasField(json, "Checks");
        if ("".equals(json.path("Node").textValue())) { // as in Consul, only an omitted node means that of the caller
            throw new ConsulApiException(500, "Must provide Node");
        }
        String node = body.text("Node", defaultNode);
        ConsulSession session = new ConsulSession(
                body.text("Name"),
                node.equalsIgnoreCase(defaultNode) ? defaultNode : node,
                body.text("TTL"),
                lockDelayNanos(body),
                checks.stream().filter(check -> !check.equals(SERF_HEALTH)).toList(),
                noChecks
                        ? List.of()
                        : Stream.concat(nodeChecks.stream(), checks.stream().filter(SERF_HEALTH::equals))
                                .distinct()
                                .toList(),
                body.objects("ServiceChecks").stream()
                        .map(check -> check.text("ID"))
                        .toList(),
                false);
        body.requireAllRead("Behavior", "ID", "CreateIndex", "ModifyIndex");
        return session;
    }

    /** Returns the Consul fields of any session. A session of the native API has no node and no checks. */
    static ConsulSession of(LockSession session) {
        SessionSpec spec = session.spec();
        if (!spec.attributes().isEmpty()) {
            try {
                return JSON.readValue(spec.attributes(), ConsulSession.class);
            } catch (JsonProcessingException e) {
                // The attributes belong to another protocol.
            }
        }
        return new ConsulSession(
                spec.name().name(),
                "",
                spec.ttlMillis() == 0 ? "" : spec.ttlMillis() + "ms",
                TimeUnit.MILLISECONDS.toNanos(spec.lockDelayMillis()),
                List.of(),
                List.of(),
                List.of(),
                false);
    }

    /** Returns the UUID of a session. Its second half is the session id, and its first half a checksum, so no index is needed. */
    static String uuid(long id) {
        return new UUID(new Fingerprint(0).add(id).value(), id).toString();
    }

    /** Returns the id of the session with a UUID, or an id that no session has. */
    static long id(String uuid) {
        long id = isUuid(uuid) ? UUID.fromString(uuid).getLeastSignificantBits() : 0;
        return id > 0 && uuid(id).equalsIgnoreCase(uuid) ? id : UNKNOWN_ID;
    }

    static boolean isUuid(String text) {
        return UUID_FORMAT.matcher(text).matches();
    }

    /** Returns Consul's error for a lock by an unknown session. Patroni matches its first two words. */
    static String invalidSession(String uuid) {
        return "invalid session " + quote(uuid);
    }

    /** Quotes a client's text as Consul's messages do. */
    static String quote(String text) {
        return ConsulKvResponses.text(
                text.length() > LockAndKeyValidator.MAX_NAME_BYTES
                        ? text.substring(0, LockAndKeyValidator.MAX_NAME_BYTES) + "..."
                        : text);
    }

    /** Returns true if a session was created through the Consul API. */
    static boolean isConsulSession(LockSession session) {
        return session.spec().name().name().startsWith(NAME_PREFIX);
    }

    static QualifiedName nativeName(String namespace, String node) {
        return new QualifiedName(namespace, NAME_PREFIX + node);
    }

    SessionSpec toSpec(String namespace, String behavior) {
        if (!List.of("", "release", "delete").contains(behavior)) {
            throw new ConsulApiException(
                    500,
                    "Invalid Behavior setting " + MessageEscaper.quote(behavior) + " (expected: release or delete)");
        }
        long ttlMillis = ttl.isEmpty() ? 0 : GoDurationParser.millis("Session TTL", ttl);
        if (ttlMillis != 0 && (ttlMillis < MIN_TTL.toMillis() || ttlMillis > MAX_TTL.toMillis())) {
            throw new ConsulApiException(
                    500,
                    "Invalid Session TTL '" + TimeUnit.MILLISECONDS.toNanos(ttlMillis)
                            + "', must be between [10s=24h0m0s]");
        }
        String attributes = ConsulKvResponses.text(this);
        if (attributes.getBytes(StandardCharsets.UTF_8).length > LockAndKeyValidator.MAX_ATTRIBUTES_BYTES) {
            throw ConsulApiException.invalid("Invalid session: Name, Node and the check IDs exceed "
                    + LockAndKeyValidator.MAX_ATTRIBUTES_BYTES + " bytes in all: shorten them");
        }
        long lockDelayMillis = TimeUnit.NANOSECONDS.toMillis(Math.min(lockDelayNanos, MAX_LOCK_DELAY.toNanos()));
        return new SessionSpec(
                nativeName(namespace, node),
                TTL_MULTIPLIER * ttlMillis,
                behavior.equals("delete"),
                lockDelayMillis,
                attributes);
    }

    /**
     * Returns this session as created in a catalog, or throws if its node or checks do not allow that. The caller's own node always exists
     * and is alive, as the node of a Consul agent is.
     */
    ConsulSession createdIn(ConsulCatalog catalog, String callerNode) {
        Optional<StoredConsulNode> stored = catalog.findStoredNode(node).filter(StoredConsulNode::isDefined);
        if (!node.equals(callerNode) && !catalog.hasNode(node)) {
            throw new ConsulApiException(500, "Missing node registration");
        }
        Map<String, CheckStatus> statuses = catalog.checkStatuses(node);
        if (!node.equals(callerNode) && nodeChecks.contains(SERF_HEALTH) && !statuses.containsKey(SERF_HEALTH)) {
            throw new ConsulApiException(500, missingCheck(SERF_HEALTH));
        }
        ConsulSession created = new ConsulSession(
                name, node, ttl, lockDelayNanos, checks, nodeChecks, serviceChecks, stored.isPresent());
        created.findFailure(catalog, statuses).ifPresent(failure -> {
            throw new ConsulApiException(500, failure);
        });
        return created;
    }

    /**
     * Returns the reason why the session is invalid in a catalog, or empty if it is valid. A node that only its services define may disappear
     * with them, together with its {@code serfHealth} check, and that does not end a session.
     *
     * @param statuses the statuses of the checks of the session's node
     */
    Optional<String> findFailure(ConsulCatalog catalog, Map<String, CheckStatus> statuses) {
        if (nodeRegistered && catalog.findStoredNode(node).isEmpty()) {
            return Optional.of("Missing node registration");
        }
        for (String check : Stream.of(checks, nodeChecks, serviceChecks)
                .flatMap(List::stream)
                .toList()) {
            CheckStatus status = statuses.get(check);
            if (status == CheckStatus.CRITICAL) {
                return Optional.of("Check '" + MessageEscaper.escapeMessage(check) + "' is in critical state");
            }
            if (status == null && !check.equals(SERF_HEALTH)) {
                return Optional.of(missingCheck(check));
            }
        }
        return Optional.empty();
    }

    /** Returns a session in the format of Consul's responses. */
    static ObjectNode toJson(LockSession session, ConsulIndexes indexes) {
        ConsulSession fields = of(session);
        ObjectNode json = JSON.createObjectNode()
                .put("ID", uuid(session.id()))
                .put("Name", fields.name)
                .put("Node", fields.node)
                .put("LockDelay", fields.lockDelayNanos)
                .put("Behavior", session.spec().deleteKeys() ? "delete" : "release")
                .put("TTL", fields.ttl)
                .putPOJO("NodeChecks", fields.nodeChecks)
                .putPOJO(
                        "ServiceChecks",
                        fields.serviceChecks.isEmpty()
                                ? null
                                : fields.serviceChecks.stream()
                                        .map(id -> new TreeMap<>(Map.of("ID", id, "Namespace", "")))
                                        .toList());
        if (!fields.checks.isEmpty()) {
            json.putPOJO("Checks", fields.checks);
        }
        long index = indexes.toIndex(session.createdRevision());
        return json.put("CreateIndex", index).put("ModifyIndex", index);
    }

    /** Returns true if a field is present, even with the value null. */
    private static boolean hasField(JsonNode json, String name) {
        return json.properties().stream().anyMatch(field -> field.getKey().equalsIgnoreCase(name));
    }

    private static String missingCheck(String check) {
        return "Missing check '" + MessageEscaper.escapeMessage(check) + "' registration";
    }

    private static long lockDelayNanos(ConsulJsonObject body) {
        JsonNode value = body.value("LockDelay");
        if (value.isMissingNode()) {
            return DEFAULT_LOCK_DELAY.toNanos();
        }
        if (!value.isNumber()) {
            return TimeUnit.MILLISECONDS.toNanos(GoDurationParser.millis("LockDelay", body.text("LockDelay")));
        }
        if (!(value.doubleValue() >= 0 && value.doubleValue() <= (double) Long.MAX_VALUE)) {
            throw ConsulApiException.invalid("Invalid LockDelay: " + MessageEscaper.quote(value.toString())
                    + " (expected: a duration such as 15s)");
        }
        long number = (long) value.doubleValue();
        return number < MIN_LOCK_DELAY_NANOS ? TimeUnit.SECONDS.toNanos(number) : number;
    }
}
