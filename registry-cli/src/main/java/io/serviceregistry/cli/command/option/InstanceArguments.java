package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.InstanceKey;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Command-line arguments that identify one instance: {@code SERVICE ID} and the namespace. */
public final class InstanceArguments {
    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Instance id.")
    private String id = "";

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    public InstanceKey key() {
        return new InstanceKey(namespace.value(), service, id);
    }
}
