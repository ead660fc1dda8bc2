package io.serviceregistry.cli.agent.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The id by which the registry tells this agent from another one with the same node name, and where the agent last used it.
 *
 * @param id a UUID, or empty before the first heartbeat
 * @param boot identifies one run of the host's kernel
 * @param address the address of the Consul node, or empty if it is not known
 */
record ConsulNodeId(String id, String boot, String address) {
    static final ConsulNodeId NONE = new ConsulNodeId("", "", "");

    /** Returns the id of the running kernel, or a random one if the system has none. */
    static String currentBoot() {
        try {
            return Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id"))
                    .get(0);
        } catch (IOException e) {
            return UUID.randomUUID().toString();
        }
    }

    /**
     * Returns the id to use here. It survives a reboot or a new address, but not both at once, because that is what a clone of the disk
     * looks like. A new id is a hash, so an agent that could not save it finds the same one after a restart.
     *
     * @param stateFile separates the agents of one host
     */
    ConsulNodeId at(String currentBoot, String currentAddress, Path stateFile) {
        boolean sameHost = boot.equals(currentBoot) || address.isEmpty() || address.equals(currentAddress);
        String origin = String.join(
                "\n", currentBoot, currentAddress, stateFile.toAbsolutePath().toString());
        return new ConsulNodeId(
                !id.isEmpty() && sameHost
                        ? id
                        : UUID.nameUUIDFromBytes(origin.getBytes(UTF_8)).toString(),
                currentBoot,
                currentAddress);
    }
}
