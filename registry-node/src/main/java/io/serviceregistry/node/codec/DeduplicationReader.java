package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.requireAscending;

import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.proto.log.v1.ClientRecord;
import io.serviceregistry.proto.log.v1.RequestRecord;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Reads the deduplication sessions of a snapshot, in which the outcomes of all clients follow the last client. */
final class DeduplicationReader {
    /** The client whose outcomes are being read. */
    private record PendingClient(DeduplicationSession session, PresortedMapBuilder<Long, CompletedRequest> outcomes) {}

    private final TreeMap<String, DeduplicationSession> clients = new TreeMap<>();
    private final Map<String, DeduplicationSession> replaced;
    private @Nullable PendingClient pending;

    /** Creates a reader whose result shares the outcomes that have not changed with {@code replaced}. */
    DeduplicationReader(Map<String, DeduplicationSession> replaced) {
        this.replaced = replaced;
    }

    void add(ClientRecord proto) {
        requireAscending(clients.isEmpty() ? null : clients.lastKey(), proto.getClientId(), proto, "key");
        clients.put(proto.getClientId(), KernelCodec.client(proto));
    }

    void add(RequestRecord proto) {
        String id = proto.getClientId();
        if (pending == null || !pending.session().id().equals(id)) {
            requireAscending(pending == null ? null : pending.session().id(), id, proto, "key");
            endClient();
            DeduplicationSession session = clients.get(id);
            if (session == null) {
                throw corrupt(proto, "client_id: " + id + " (expected: the id of a client record)");
            }
            pending = new PendingClient(
                    session,
                    new PresortedMapBuilder<>(
                            stored -> stored.key().sequence(),
                            replaced.getOrDefault(id, session).outcomes()));
        }
        pending.outcomes().append(KernelCodec.request(proto, pending.session().id()), proto);
    }

    TreePMap<String, DeduplicationSession> clients() {
        endClient();
        return TreePMap.fromSortedMap(clients);
    }

    private void endClient() {
        if (pending != null) {
            DeduplicationSession session = pending.session();
            clients.put(session.id(), session.withOutcomes(TreePMap.fromSortedMap(pending.outcomes())));
        }
    }
}
