package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A subscription to endpoint lists. A response has only the lists that have changed, and a client retains all others. */
final class XdsEndpointSubscription extends XdsSubscription {
    /** Maximum size of a response with more than one resource. The remaining ones follow its acknowledgement. */
    static final int MAX_RESPONSE_BYTES = 1 << 20;

    /** Maximum number of instances that one push reads, unless it has only one resource. Bounds the time for which it occupies the thread. */
    private static final int MAX_INSTANCES_PER_PUSH = 50_000;

    private final Map<String, EndpointEntry> entries = new HashMap<>();

    /** The entries that may have changed, oldest first. */
    private final Set<EndpointEntry> pending = new LinkedHashSet<>();

    /** The sum of the hashes of the resources that the client has. */
    private long version;

    private final class EndpointEntry extends Entry implements XdsChangeNotifier.Listener {
        /** The hash of the resource that the client has, or 0 if it has none. */
        long sentHash;

        /** True if the client waits for this resource even if it has not changed. */
        boolean requested = true;

        EndpointEntry(String text) {
            super(text);
        }

        Object flow() {
            return name == null ? type : name.service();
        }

        @Override
        public void onChange() {
            pending.add(this);
            schedule(flow());
        }
    }

    XdsEndpointSubscription(XdsStream stream) {
        super(stream, XdsResourceType.ENDPOINTS);
    }

    @Override
    boolean subscribe(Set<String> names) {
        for (Iterator<EndpointEntry> all = entries.values().iterator(); all.hasNext(); ) {
            EndpointEntry entry = all.next();
            if (!names.contains(entry.text)) {
                all.remove();
                pending.remove(entry);
                version -= entry.sentHash;
                stream.changes().removeListener(entry.flow(), entry);
            }
        }
        int retained = entries.size();
        for (String name : names) {
            if (!entries.containsKey(name)) {
                EndpointEntry entry = new EndpointEntry(name);
                entries.put(name, entry);
                pending.add(entry);
                stream.changes().addListener(entry.flow(), entry);
            }
        }
        return entries.size() > retained;
    }

    @Override
    Stream<XdsResourceName> names() {
        return entries.values().stream().flatMap(entry -> Stream.ofNullable(entry.name));
    }

    /** Sends those of the names again that the client subscribes to. */
    void resend(Set<String> names) {
        for (String name : names) {
            EndpointEntry entry = entries.get(name);
            if (entry != null) {
                entry.requested = true;
                pending.add(entry);
            }
        }
        schedule();
    }

    @Override
    void invalidate() {
        pending.addAll(entries.values());
        schedule();
    }

    @Override
    Optional<Object> findPendingFlow() {
        return pending.isEmpty()
                ? Optional.empty()
                : Optional.of(pending.iterator().next().flow());
    }

    @Override
    Optional<XdsResponse> nextResponse(AuthorizedReadView from) {
        XdsResponse response = new XdsResponse(type, version);
        long instances = 0;
        for (Iterator<EndpointEntry> all = pending.iterator(); all.hasNext() && instances < MAX_INSTANCES_PER_PUSH; ) {
            EndpointEntry entry = all.next();
            Optional<XdsResourceName> allowed = entry.findAllowed(from);
            instances += allowed.map(name -> from.view().sizeOf(name.service())).orElse(0);
            Optional<XdsResource> resource = findResource(entry, allowed, from);
            long hash = resource.map(XdsResource::hash).orElse(0L);
            int bytes = resource.map(found -> found.bytes().size()).orElse(0);
            if (!entry.requested && hash == entry.sentHash) {
                all.remove();
            } else if (response.size() > 0 && response.size() + bytes > MAX_RESPONSE_BYTES) {
                break;
            } else {
                resource.ifPresentOrElse(
                        found -> response.add(found, entry.sentHash), () -> entry.addErrorTo(response));
                response.whenSent(() -> recordSent(entry, hash));
            }
        }
        return response.size() == 0 ? Optional.empty() : Optional.of(response);
    }

    /** Returns the resource to send. xDS cannot delete an endpoint list, so one that the caller may no longer discover is emptied. */
    private Optional<XdsResource> findResource(
            EndpointEntry entry, Optional<XdsResourceName> allowed, AuthorizedReadView from) {
        if (allowed.isPresent()) {
            return Optional.of(
                    stream.resources().endpoints(allowed.get(), stream.client().zone(), from.view()));
        }
        return entry.sentHash == 0 ? Optional.empty() : Optional.of(XdsEndpointEncoder.empty(entry.text));
    }

    private void recordSent(EndpointEntry entry, long hash) {
        version += hash - entry.sentHash;
        entry.sentHash = hash;
        entry.requested = false;
        pending.remove(entry);
    }

    @Override
    void close() {
        var unused = subscribe(Set.of());
    }
}
