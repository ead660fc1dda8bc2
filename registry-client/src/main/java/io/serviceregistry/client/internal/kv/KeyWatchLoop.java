package io.serviceregistry.client.internal.kv;

import io.serviceregistry.client.internal.call.BackgroundLoop;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.lock.CoordinationContext;
import io.serviceregistry.client.kv.KeyWatch;
import io.serviceregistry.client.kv.StoredKey;
import java.util.List;
import java.util.SortedMap;

/**
 * Follows keys by long polling. The listener receives the difference between successive copies, so that it cannot tell a resync from other
 * changes. Thread-safe.
 */
final class KeyWatchLoop implements KeyWatch {
    private final Listener listener;
    private final BackgroundLoop loop;
    private volatile KeyReplica replica;
    private boolean started; // confined to the loop's thread

    KeyWatchLoop(CoordinationContext context, String namespace, String prefix, Listener listener) {
        this.listener = listener;
        this.loop = context.loops().newLoop("the watch of keys " + namespace + '/' + prefix);
        this.replica =
                KeyReplica.load(new KeyReplica.Source(context.router(), namespace, prefix, loop.stopRequested()));
    }

    KeyWatchLoop start() {
        loop.start(this::step, listener::failed);
        return this;
    }

    @Override
    public SortedMap<String, StoredKey> entries() {
        return replica.entries();
    }

    @Override
    public void close() {
        loop.close();
    }

    private void step() {
        SortedMap<String, StoredKey> before = entries();
        if (!started) {
            started = true;
            loop.notifyListener(() -> listener.changed(List.copyOf(before.values()), List.of()));
            return;
        }
        replica = replica.poll(RegistryRpcs.WATCH_POLL_MILLIS).orElseGet(() -> KeyReplica.load(replica.source()));
        SortedMap<String, StoredKey> after = entries();
        List<StoredKey> written = after.values().stream()
                .filter(entry -> !entry.equals(before.get(entry.key())))
                .toList();
        List<String> deleted =
                before.keySet().stream().filter(key -> !after.containsKey(key)).toList();
        if (!written.isEmpty() || !deleted.isEmpty()) {
            loop.notifyListener(() -> listener.changed(written, deleted));
        }
    }
}
