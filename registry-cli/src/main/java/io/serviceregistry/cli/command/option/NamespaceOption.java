package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.InstanceKey;
import picocli.CommandLine.Option;

/** The {@code --namespace} option of a command. */
public final class NamespaceOption {
    @Option(
            names = {"-n", "--namespace", "--ns"},
            paramLabel = "NAMESPACE",
            description = "Namespace to use. Default: REGISTRY_NAMESPACE, then 'default'.")
    private String namespace = InstanceKey.DEFAULT_NAMESPACE;

    public String value() {
        return namespace;
    }
}
