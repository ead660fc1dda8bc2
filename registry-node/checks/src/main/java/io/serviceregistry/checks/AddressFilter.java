package io.serviceregistry.checks;

import java.net.InetSocketAddress;
import java.util.Optional;

/** Decides whether a probe may connect to an address. Applied after name resolution, to the exact address that is then used. */
@FunctionalInterface
public interface AddressFilter {
    AddressFilter ALLOW_ALL = address -> Optional.empty();

    /** Returns why an address is forbidden, as the output of a critical probe result. Called on any thread; must not block. */
    Optional<String> findRejection(InetSocketAddress address);
}
