package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.ModelCommandResult.ResponseInfo;
import io.serviceregistry.bench.robustness.model.ModelState.RequestKey;
import io.serviceregistry.proto.log.v1.Check;
import io.serviceregistry.proto.log.v1.ClientRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.RequestId;
import io.serviceregistry.proto.log.v1.RequestRecord;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Models request deduplication and the eviction of stored results: steps 2 and 3 of a command in docs/internals/model.md. */
record DeduplicationModel(ModelState state) {
    /** The types of key operations that store a value: put, set, acquire and release. */
    private static final Set<Integer> STORING_OPERATIONS = Set.of(5, 6, 7, 8);

    Optional<RequestRecord> find(RequestId request) {
        return Optional.ofNullable(state.requests.get(key(request)));
    }

    /** Returns true if a retry has the same command as the stored request. Assumes so if the request was loaded from a snapshot. */
    boolean isSame(LoggedCommand retry) {
        LoggedCommand first = state.commands.get(key(retry.getRequest()));
        return first == null
                || payload(first).equals(payload(retry))
                || payload(first).equals(payload(unconditional(retry)));
    }

    /** Returns a registration without its expected revision, and any other command as it is. */
    private static LoggedCommand unconditional(LoggedCommand command) {
        var register = command.getRegister().toBuilder().clearExpectedRevision();
        return command.hasRegister() ? command.toBuilder().setRegister(register).build() : command;
    }

    private static LoggedCommand payload(LoggedCommand command) {
        LoggedCommand.Builder payload =
                command.toBuilder().clearRequest().clearCaller().clearNotAfterMillis();
        if (command.getRegister().hasSpec()) {
            payload.getRegisterBuilder().getSpecBuilder().getChecksBuilderList().forEach(DeduplicationModel::unconfine);
        }
        if (command.getUpdate().hasChecks()) {
            payload.getUpdateBuilder().getChecksBuilder().getChecksBuilderList().forEach(DeduplicationModel::unconfine);
        }
        if (command.hasDeregister()) {
            payload.getDeregisterBuilder().clearReason().clearCrashed();
        }
        return payload.build();
    }

    private static void unconfine(Check.Builder check) {
        if (check.hasProbe()) {
            check.getProbeBuilder().clearConfinedTo();
        }
    }

    /** Evicts the stored results that are older than the deduplication window (step 3 of an entry in docs/internals/model.md). */
    void evictExpired() {
        long window = state.settings.getRequestWindowMillis();
        while (true) {
            Optional<ClientRecord> next = state.clients.values().stream()
                    .min(Comparator.comparingLong(ClientRecord::getCheckAtMillis)
                            .thenComparing(ClientRecord::getClientId));
            if (next.isEmpty() || next.get().getCheckAtMillis() > state.nowMillis) {
                return;
            }
            String client = next.get().getClientId();
            evictWhile(client, request -> request.getAppliedAtMillis() + window <= state.nowMillis);
            if (first(client).isEmpty()) {
                state.clients.remove(client);
            } else {
                put(next.get().toBuilder().setCheckAtMillis(state.nowMillis + window));
            }
        }
    }

    /** Evicts the stored results that a client has confirmed receiving, which are those below the request's {@code lowest_unanswered}. */
    void evictAcknowledged(RequestId request) {
        ClientRecord client = state.clients.get(request.getClientId());
        if (client != null && request.getLowestUnanswered() > client.getLowestUnanswered()) {
            put(client.toBuilder()
                    .setLowestUnanswered(request.getLowestUnanswered())
                    .setCheckAtMillis(state.nowMillis + state.settings.getRequestWindowMillis()));
            evictWhile(request.getClientId(), remembered -> remembered.getSequence() < request.getLowestUnanswered());
        }
    }

    boolean isTooOld(RequestId request) {
        ClientRecord client = state.clients.get(request.getClientId());
        boolean acknowledged = client != null && request.getSequence() < client.getLowestUnanswered();
        return acknowledged
                || (request.getIssuedAtMillis() != 0 && request.getIssuedAtMillis() <= state.evictedUntilMillis);
    }

    boolean isFullFor(RequestId request, long limit) {
        int needed = state.clients.containsKey(request.getClientId()) ? 1 : 2;
        return state.requests.size() + state.clients.size() + needed > limit;
    }

    /** Returns the number of rows up to which the result of a command may be stored. */
    long limitFor(LoggedCommand command) {
        long setting = state.settings.getMaxRememberedRequests();
        long maxDataBytes = new QuotaModel(state).maxDataBytes();
        if (maxDataBytes <= 0) {
            return setting;
        }
        long capacity = Math.max(32_768, maxDataBytes / 576);
        long common = capacity - capacity / 8;
        return Math.min(setting, isFullFor(command.getRequest(), common) && mayUseReserve(command) ? capacity : common);
    }

    private boolean mayUseReserve(LoggedCommand command) {
        String client = command.getRequest().getClientId();
        return switch (command.getCommandCase()) {
            case DEREGISTER,
                    CLEAR_OVERRIDE,
                    CLEAR_WIDE_OVERRIDE,
                    CLOSE_SESSION,
                    RELEASE_LOCK,
                    REVOKE_GRANT,
                    DELETE_NAMESPACE -> true;
            default ->
                onlyClearsOrDeletes(command)
                        || (state.clients.containsKey(client)
                                && state.requests
                                                .subMap(
                                                        new RequestKey(client, Long.MIN_VALUE),
                                                        true,
                                                        new RequestKey(client, Long.MAX_VALUE),
                                                        true)
                                                .size()
                                        < 1_024);
        };
    }

    private static boolean onlyClearsOrDeletes(LoggedCommand command) {
        if (command.hasRotateToken()) {
            return AccessControlModel.onlyRevokes(command.getRotateToken());
        }
        return command.hasKeyTransaction()
                ? command.getKeyTransaction().getOperationsList().stream()
                        .noneMatch(operation -> STORING_OPERATIONS.contains(operation.getType()))
                : command.hasSetWeightOverride()
                        && command.getSetWeightOverride().getWeight() == 0;
    }

    void remember(LoggedCommand command, ResponseInfo reported, Outcome outcome) {
        RequestId request = command.getRequest();
        if (!state.clients.containsKey(request.getClientId())) {
            put(ClientRecord.newBuilder()
                    .setClientId(request.getClientId())
                    .setLowestUnanswered(request.getLowestUnanswered())
                    .setCheckAtMillis(state.nowMillis + state.settings.getRequestWindowMillis()));
        }
        state.commands.put(key(request), command);
        RequestRecord.Builder stored = RequestRecord.newBuilder()
                .setClientId(request.getClientId())
                .setSequence(request.getSequence())
                .setAppliedAtMillis(reported.timeMillis())
                .setRevision(reported.revision())
                .setLogIndex(reported.position().logIndex())
                .setCommandIndex(reported.position().commandIndex())
                .setOutcome(outcome);
        state.requests.put(key(request), stored.build());
    }

    private void put(ClientRecord.Builder client) {
        state.clients.put(client.getClientId(), client.build());
    }

    private Optional<Map.Entry<RequestKey, RequestRecord>> first(String client) {
        return Optional.ofNullable(state.requests.ceilingEntry(new RequestKey(client, Long.MIN_VALUE)))
                .filter(found -> found.getKey().client().equals(client));
    }

    private void evictWhile(String client, Predicate<RequestRecord> old) {
        for (var first = first(client);
                first.isPresent() && old.test(first.get().getValue());
                first = first(client)) {
            state.requests.remove(first.get().getKey());
            state.commands.remove(first.get().getKey());
        }
    }

    private static RequestKey key(RequestId request) {
        return new RequestKey(request.getClientId(), request.getSequence());
    }
}
