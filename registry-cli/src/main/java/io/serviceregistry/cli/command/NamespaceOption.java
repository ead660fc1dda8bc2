package io.serviceregistry.cli.command;

import io.serviceregistry.client.InstanceKey;
import picocli.CommandLine.Option;

/** The {@code --namespace} option of a command. */
final class NamespaceOption {
    @Option(
            names = {"-n", "--namespace", "--ns"},
            paramLabel = "NAMESPACE",
            defaultValue = InstanceKey.DEFAULT_NAMESPACE,
            description = "Namespace to use. Default: ${DEFAULT-VALUE}.")
    private String namespace = InstanceKey.DEFAULT_NAMESPACE;

    String value() {
        return namespace;
    }
}
