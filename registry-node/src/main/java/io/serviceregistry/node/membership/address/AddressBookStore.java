package io.serviceregistry.node.membership.address;

import java.util.Collection;

/** Persistent storage for the address book. */
public interface AddressBookStore {
    /** Returns the stored address entries, or an empty collection if there are none. */
    Collection<AddressBookEntry> load();

    /**
     * Replaces the stored address entries asynchronously. Losing the latest write is harmless, since entries are gossiped or announced
     * again.
     */
    void save(Collection<AddressBookEntry> entries);
}
