package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Stores the outcomes of requests, so that a retried request takes effect only once.
 *
 * <p>An outcome is kept until its client acknowledges it ({@code lowestUnanswered}), or else for between one and about two deduplication
 * windows. A client is cleaned up one window after its last acknowledgement, and once per window after that. The cleanup queue is derived
 * state, so it is ordered by replicated fields only: a restored table must clean up the same clients at the same time.
 */
final class RequestTable {
    private static final int CLIENT = 8;
    private static final int REQUEST = 9;

    private final Table<String, Client> clients;
    private final Table<RememberedRequest.Key, RememberedRequest> requests;
    private final NavigableSet<Client> byCheck =
            new TreeSet<>(Comparator.comparingLong(Client::checkAtMillis).thenComparing(Client::id));

    RequestTable(TreePMap<String, Client> clients, TreePMap<RememberedRequest.Key, RememberedRequest> requests) {
        this.clients = new Table<>(CLIENT, clients);
        this.requests = new Table<>(REQUEST, requests);
        byCheck.addAll(clients.values());
    }

    /** Returns the stored result of a request, or null if there is none. */
    @Nullable
    RememberedRequest find(RequestId request) {
        return requests.find(key(request));
    }

    /** Returns true if the client has acknowledged the response to this request. */
    boolean isAnswered(RequestId request) {
        Client client = clients.find(request.clientId());
        return client != null && request.sequence() < client.lowestUnanswered();
    }

    /**
     * Discards the outcomes that the client has acknowledged. The client's session is then kept for another window, because a delayed retry
     * of an acknowledged request may still arrive, and only the session identifies it as a duplicate.
     */
    void forgetAnswered(RequestId request, long nowMillis, long windowMillis) {
        Client client = clients.find(request.clientId());
        if (client == null || request.lowestUnanswered() <= client.lowestUnanswered()) {
            return;
        }
        put(new Client(client.id(), request.lowestUnanswered(), nowMillis + windowMillis));
        forgetFirst(client.id(), remembered -> remembered.key().sequence() < request.lowestUnanswered());
    }

    /** Returns true if storing the request, and a session for its client if needed, would exceed the limit. */
    boolean isFullFor(RequestId request, long limit) {
        int needed = clients.find(request.clientId()) == null ? 2 : 1;
        return (long) requests.size() + clients.size() + needed > limit;
    }

    /** Stores the result of a request, and creates a session for its client if needed. */
    void remember(RequestId request, long fingerprint, Result result, long windowMillis) {
        if (clients.find(request.clientId()) == null) {
            long checkAtMillis = result.position().timeMillis() + windowMillis;
            put(new Client(request.clientId(), request.lowestUnanswered(), checkAtMillis));
        }
        requests.put(key(request), new RememberedRequest(key(request), fingerprint, result));
    }

    /** Discards outcomes older than the deduplication window, for each client whose cleanup is due. */
    void forgetOld(long nowMillis, long windowMillis) {
        while (!byCheck.isEmpty() && byCheck.first().checkAtMillis() <= nowMillis) {
            check(byCheck.first(), nowMillis, windowMillis);
        }
    }

    TreePMap<String, Client> clients() {
        return clients.map();
    }

    TreePMap<RememberedRequest.Key, RememberedRequest> requests() {
        return requests.map();
    }

    long sum() {
        return clients.sum() + requests.sum();
    }

    /** Discards a client's old outcomes, stopping at the first recent one, because requests are almost always applied in sequence order. */
    private void check(Client client, long nowMillis, long windowMillis) {
        forgetFirst(client.id(), remembered -> remembered.result().position().timeMillis() + windowMillis <= nowMillis);
        if (first(client.id()) == null) {
            clients.remove(client.id());
            byCheck.remove(client);
        } else {
            put(new Client(client.id(), client.lowestUnanswered(), nowMillis + windowMillis));
        }
    }

    private void put(Client client) {
        Client former = clients.find(client.id());
        if (former != null) {
            byCheck.remove(former);
        }
        clients.put(client.id(), client);
        byCheck.add(client);
    }

    private void forgetFirst(String clientId, Predicate<RememberedRequest> old) {
        for (RememberedRequest first = first(clientId); first != null && old.test(first); first = first(clientId)) {
            requests.remove(first.key());
        }
    }

    private @Nullable RememberedRequest first(String clientId) {
        RememberedRequest.Key key = requests.map().ceilingKey(new RememberedRequest.Key(clientId, Long.MIN_VALUE));
        return key == null || !key.clientId().equals(clientId) ? null : requests.find(key);
    }

    private static RememberedRequest.Key key(RequestId request) {
        return new RememberedRequest.Key(request.clientId(), request.sequence());
    }
}
