package io.serviceregistry.spring;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds the address at which other machines reach this one. Spring Cloud's {@code InetUtils} is used if it is available. */
interface MachineAddress {

    Optional<InetAddress> find();

    /** Returns the IPv4 address of the first network interface that is up and is not a loopback interface. */
    static Optional<InetAddress> ofFirstInterface() {
        try {
            List<NetworkInterface> interfaces = Collections.list(NetworkInterface.getNetworkInterfaces());
            interfaces.sort(Comparator.comparingInt(NetworkInterface::getIndex));
            for (NetworkInterface each : interfaces) {
                Optional<InetAddress> address = each.inetAddresses()
                        .filter(Inet4Address.class::isInstance)
                        .findFirst();
                if (each.isUp() && !each.isLoopback() && address.isPresent()) {
                    return address;
                }
            }
            return Optional.empty();
        } catch (SocketException noInterfaces) {
            return Optional.empty();
        }
    }
}
