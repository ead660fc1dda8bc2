package io.serviceregistry.cli.agent.consul.config;

import static io.serviceregistry.internal.consul.ConsulObject.normalize;

/**
 * A setting of a Consul agent that this agent ignores, and without which the host behaves differently.
 *
 * @param name the dotted name, such as {@code ports.dns}
 * @param location the file and line
 */
public record LostConsulSetting(String name, String location, String consequence) {
    /** Returns true if this is the name of the setting in any spelling that Consul's files may use. */
    public boolean isNamed(String other) {
        return normalize(name).equals(normalize(other.strip()));
    }

    @Override
    public String toString() {
        return location + ": ignoring " + name + " changes behavior: " + consequence;
    }
}
