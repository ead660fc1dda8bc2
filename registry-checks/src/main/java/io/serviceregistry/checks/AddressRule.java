package io.serviceregistry.checks;

import java.net.InetSocketAddress;
import java.util.Optional;

/** Judges an address after its name was resolved. The very address that it lets pass is dialled. */
@FunctionalInterface
public interface AddressRule {
    AddressRule ANY = address -> Optional.empty();

    /** Why the address must not be dialled: the output of a critical finding. Called on any thread; never blocks. */
    Optional<String> findRefusal(InetSocketAddress address);
}
