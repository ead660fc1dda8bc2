package io.serviceregistry.cli.install;

import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.internal.ShellQuoting;
import io.serviceregistry.internal.port.DefaultPorts;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The text of an installation's configuration files. The paths on a node are those of the script {@code install-node}. Ids and hosts need
 * no escaping, because {@link NodeSubjectAltNames} has validated them.
 *
 * @param members the voters, each of which is reached at its first host
 */
record InstallationSettings(List<NodeSubjectAltNames> members) {

    static String hostOf(NodeSubjectAltNames node) {
        return node.hosts().get(0);
    }

    List<String> addresses(int port) {
        return members.stream()
                .map(member -> DefaultPorts.address(hostOf(member), port))
                .toList();
    }

    String nodeYaml(NodeSubjectAltNames node) {
        String list = members.stream()
                .map(member -> "    - {id: \"" + member.nodeId() + "\", host: \"" + hostOf(member) + "\"}")
                .collect(Collectors.joining("\n"));
        String bindHost = CidrBlock.findAddress(hostOf(node)).isPresent()
                ? ""
                : "\n  bind-host: 0.0.0.0  # a machine's own name often resolves to a loopback address";
        return """
                # /opt/service-registry/config/node.yaml explains every setting.
                cluster:
                  id: "%s"
                  members:
                %s
                node:
                  id: "%s"
                  data-dir: /var/lib/service-registry/%3$s/data%s
                tls:
                  mode: required
                  cert: /etc/service-registry/tls/node.pem
                  key: /etc/service-registry/tls/node.key
                  ca: /etc/service-registry/tls/ca.pem
                auth:
                  mode: closed
                  operators: /etc/service-registry/operators
                """.formatted(node.clusterId(), list, node.nodeId(), bindHost);
    }

    /** Returns the variables for the clients on a node's machine, as a systemd environment file. */
    String nodeEnvironment() {
        return """
                # The settings of registryctl, the agent and the client libraries on this machine.
                REGISTRY_ADDRESSES=%s
                REGISTRY_URLS=%s
                REGISTRY_CA=/etc/service-registry/tls/ca.pem
                """.formatted(String.join(",", addresses(DefaultPorts.GRPC)), urls());
    }

    /** Returns the variables for the operator's clients, as a shell script that also works after its directory was moved. */
    String operatorEnvironment() {
        return """
                # Source this file in bash or zsh to use registryctl and the client libraries with all permissions.
                export REGISTRY_ADDRESSES=%s
                export REGISTRY_URLS=%s
                REGISTRY_CA=$(cd -- "$(dirname -- "${BASH_SOURCE:-$0}")" >/dev/null && pwd)/ca.pem
                export REGISTRY_CA REGISTRY_TOKEN_FILE="${REGISTRY_CA%%/*}/admin.token"
                """.formatted(
                        ShellQuoting.quoteIfNeeded(String.join(",", addresses(DefaultPorts.GRPC))),
                        ShellQuoting.quoteIfNeeded(urls()));
    }

    private String urls() {
        return "https://" + String.join(",https://", addresses(DefaultPorts.HTTP));
    }
}
