package io.serviceregistry.cli.command.agent;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the {@code agent} command that make it replace a Consul agent. */
final class ConsulAgentArguments {
    @Option(
            names = "--consul",
            description =
                    "Replace a Consul agent: serve the Consul API on 127.0.0.1:8500 as the Consul node of this host. Each of the"
                            + " other --consul options implies it.")
    boolean enabled;

    @Option(
            names = "--consul-config",
            paramLabel = "FILE_OR_DIR",
            description =
                    "Consul configuration in HCL or JSON, such as /etc/consul.d. May be repeated. Reloaded on SIGHUP.")
    List<Path> config = new ArrayList<>();

    @Option(
            names = "--consul-port",
            paramLabel = "PORT",
            description = "Port of the Consul API, or 0 for any free port. Default: ports.http, or 8500.")
    @Nullable
    Integer port;

    @Option(
            names = "--consul-bind",
            paramLabel = "IP",
            split = ",",
            description =
                    "Further addresses of the Consul API, such as 172.17.0.1 for containers on Docker's bridge network.")
    List<String> bind = new ArrayList<>();

    @Option(
            names = "--consul-node",
            paramLabel = "NAME",
            description = "Name of the Consul node. Default: node_name, or the host name.")
    String node = "";

    @Option(
            names = "--consul-advertise",
            paramLabel = "HOST",
            description =
                    "Address of the Consul node. Default: advertise_addr, bind_addr, or the address that the registry sees.")
    String advertise = "";

    @Option(
            names = "--consul-servers",
            paramLabel = "HOST:PORT",
            split = ",",
            description =
                    "Addresses of the Consul API of the nodes or their load balancer. Required if a load balancer serves it at"
                            + " another port than the nodes do. Default: learned from the nodes.")
    List<String> servers = new ArrayList<>();

    @Option(
            names = "--consul-data-dir",
            paramLabel = "DIR",
            description =
                    "Directory for the registrations made through the Consul API. Default: systemd's state directory, or"
                            + " ~/.local/state/service-registry.")
    @Nullable
    Path dataDirectory;

    @Option(
            names = "--consul-ttl",
            paramLabel = "DURATION",
            description = "Time without a heartbeat after which the node's services become critical. Default: 10s.")
    @Nullable
    Duration ttl;

    @Option(
            names = "--enable-local-script-checks",
            description = "Run the script checks of Consul configuration files.")
    boolean localScripts;

    @Option(
            names = "--enable-script-checks",
            description =
                    "Also run script checks that are registered through the Consul API. Local callers can then run any command.")
    boolean remoteScripts;

    boolean isEnabled() {
        return enabled
                || !(config.isEmpty() && bind.isEmpty() && servers.isEmpty() && node.isEmpty() && advertise.isEmpty())
                || port != null
                || dataDirectory != null
                || ttl != null;
    }
}
