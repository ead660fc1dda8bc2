package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.model.Deed;
import io.serviceregistry.node.core.model.ServiceKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A bounded history of instance changes and their callers, which evicts the oldest records first. Each service also has its own limit, so
 * that a flapping service cannot evict the history of the others. Changing a limit requires a new feature level.
 */
final class History {
    static final int MAX_DEEDS = 50_000;
    static final int MAX_OF_A_SERVICE = 5_000;

    /** Maximum total number of characters in the history. Only records with long names reach it before the other limits. */
    static final int MAX_CHARACTERS = 8 << 20;

    private static final int DEED = 15;

    private final Table<Long, Deed> deeds;

    // The fields below are derived from the history records.
    private final Map<ServiceKey, Deque<Deed>> byService = new TreeMap<>();
    private long characters;
    private long lastNumber;

    History(TreePMap<Long, Deed> deeds) {
        this.deeds = new Table<>(DEED, deeds);
        deeds.values().forEach(this::index);
    }

    /** Appends the changes of one command to the history. {@code caller} is null if a node issued the command. */
    void keep(ChangeSet changes, @Nullable Identity caller, long wallMillis) {
        String who = caller == null ? "" : caller.toString();
        String address = caller == null ? "" : caller.address();
        for (Change change : changes.changes()) {
            keep(new Deed(
                    lastNumber + 1,
                    changes.revision(),
                    wallMillis,
                    change.key(),
                    change.reason(),
                    who,
                    address,
                    ChangeText.of(change)));
        }
    }

    private void keep(Deed deed) {
        deeds.put(deed.number(), deed);
        if (index(deed) > MAX_OF_A_SERVICE) {
            forgetOldest(deed.key().service());
        }
        while (deeds.size() > MAX_DEEDS || (characters > MAX_CHARACTERS && deeds.size() > 1)) {
            forgetOldest(deeds.map().firstEntry().getValue().key().service());
        }
    }

    /** Adds a record to the derived fields, and returns the number of records of its service. */
    private int index(Deed deed) {
        Deque<Deed> ofService = byService.computeIfAbsent(deed.key().service(), service -> new ArrayDeque<>(1));
        ofService.add(deed);
        characters += characters(deed);
        lastNumber = deed.number();
        return ofService.size();
    }

    private void forgetOldest(ServiceKey service) {
        Deque<Deed> ofService = Objects.requireNonNull(byService.get(service));
        Deed oldest = ofService.remove();
        deeds.remove(oldest.number());
        characters -= characters(oldest);
        if (ofService.isEmpty()) {
            byService.remove(service);
        }
    }

    private static int characters(Deed deed) {
        ServiceKey service = deed.key().service();
        return service.namespace().length()
                + service.service().length()
                + deed.key().instanceId().length()
                + deed.caller().length()
                + deed.address().length()
                + deed.detail().length();
    }

    TreePMap<Long, Deed> deeds() {
        return deeds.map();
    }

    long sum() {
        return deeds.sum();
    }
}
