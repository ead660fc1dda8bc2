package io.serviceregistry.node.membership.address;

import java.util.Collection;

/** Persistent storage for the address book. */
public interface AddressBookStore {
    Collection<AddressBookEntry> load();

    /** Replaces the stored entries asynchronously. Losing the latest write is harmless: addresses are gossiped or announced again. */
    void save(Collection<AddressBookEntry> entries);
}
