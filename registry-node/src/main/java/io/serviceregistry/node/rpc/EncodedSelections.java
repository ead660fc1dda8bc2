package io.serviceregistry.node.rpc;

import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.door.TwoGenerations;
import io.serviceregistry.node.service.Choice;
import io.serviceregistry.node.service.Selection;
import java.util.List;

/**
 * Caches the selected and encoded instances of each lookup until the service changes. Thread-safe.
 *
 * <p>Entries are keyed by service and selection criteria. An entry is valid only if its service consists of the same objects as the service
 * in the reader's view ({@link ServiceView#isMadeOfTheSameAs}). A change to an instance, a status override or self-preservation creates new
 * objects, but a renewal does not. At worst, two readers with views of different ages replace each other's entries.
 *
 * <p>The size is bounded by {@link TwoGenerations}. A result that is larger than a whole generation is not cached.
 */
final class EncodedSelections {
    /** Maximum size of each cache generation, enough for about 10,000 typical instances. */
    static final long MAX_GENERATION_BYTES = 16 << 20;

    /**
     * Approximate heap overhead of a cached instance besides its encoding. It is highest if the instance has been removed from the state.
     */
    private static final int INSTANCE_BYTES = 400;

    /** Approximate heap overhead of a cache entry besides its instances. */
    private static final int ENTRY_BYTES = 500;

    /** Number of cached copies of each instance's encoding: on its own, in the list without lease fields, and in the list with them. */
    private static final int TIMES_ENCODED = 3;

    private record Key(ServiceKey service, Choice choice) {}

    private record Kept(ServiceView service, EncodedSelection selection, long bytes) {}

    private final EncodedInstances instances;
    private final long maxGenerationBytes;
    private final TwoGenerations<Key, Kept> kept;

    EncodedSelections(EncodedInstances instances) {
        this(instances, MAX_GENERATION_BYTES);
    }

    EncodedSelections(EncodedInstances instances, long maxGenerationBytes) {
        this.instances = instances;
        this.maxGenerationBytes = maxGenerationBytes;
        this.kept = new TwoGenerations<>(maxGenerationBytes);
    }

    /** Returns the encoded instances of a service that match the selection criteria in the given view. */
    EncodedSelection of(CatalogView view, ServiceKey service, Choice choice) {
        return view.service(service)
                .map(found -> of(found, new Key(service, choice)))
                .orElseGet(() -> new EncodedSelection(Selection.of(view, service, choice), List.of()));
    }

    /** Returns the number of cached lookup results. */
    int size() {
        return kept.size();
    }

    private EncodedSelection of(ServiceView service, Key key) {
        Kept known = kept.newer(key);
        if (known != null && known.service().isMadeOfTheSameAs(service)) {
            return known.selection();
        }
        Kept former = kept.older(key);
        Kept current =
                former != null && former.service().isMadeOfTheSameAs(service) ? former : make(service, key.choice());
        if (current.bytes() <= maxGenerationBytes) {
            kept.put(key, current, current.bytes());
        }
        return current.selection();
    }

    private Kept make(ServiceView service, Choice choice) {
        Selection selection = Selection.of(service, choice);
        var unchanging =
                selection.instances().stream().map(instances::unchanging).toList();
        long bytes = ENTRY_BYTES + choice.selector().heapBytes();
        for (var instance : unchanging) {
            bytes += INSTANCE_BYTES + (long) TIMES_ENCODED * instance.size();
        }
        return new Kept(service, new EncodedSelection(selection, unchanging), bytes);
    }
}
