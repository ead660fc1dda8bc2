package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.InstanceFilterOption;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.command.option.PageOptions;
import io.serviceregistry.cli.command.option.PreferredZoneOptions;
import io.serviceregistry.cli.command.option.SelectorOption;
import io.serviceregistry.cli.output.json.ServiceJson;
import io.serviceregistry.cli.output.text.InstanceText;
import io.serviceregistry.cli.output.text.ServiceText;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code discover} command, which lists the instances of a service. */
@Command(
        name = "discover",
        description = {
            "List the instances of a service.",
            "Lists only healthy instances by default. If none matches, prints the reason."
        })
public final class DiscoverCommand implements Callable<Integer> {
    private final CliSession session;

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @ArgGroup
    private @Nullable InstanceFilterOption filter;

    @Mixin
    private SelectorOption selector = new SelectorOption();

    @ArgGroup(exclusive = false)
    private @Nullable PreferredZoneOptions zone;

    @Mixin
    private PageOptions page = new PageOptions();

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private ConsistencyOptions consistency = new ConsistencyOptions();

    public DiscoverCommand(CliSession session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        ServiceQuery allZones = ServiceQuery.of(service)
                .inNamespace(namespace.value())
                .withFilter(filter == null ? InstanceFilter.HEALTHY : filter.value())
                .withSelector(selector.value())
                .withRead(consistency.options());
        ServiceQuery query = page.applyTo(zone == null ? allZones : zone.applyTo(allZones));
        try (RegistryClient client = session.connect()) {
            ServiceInstances found = client.discover(query);
            session.print(ServiceJson.of(namespace.value(), found), () -> print(found));
        }
        return 0;
    }

    private void print(ServiceInstances found) {
        if (found.instances().isEmpty()) {
            session.terminal().print(ServiceText.emptyMessage(found));
        } else {
            session.terminal().print(InstanceText.table(found.instances()));
        }
        session.terminal().print(ServiceText.footer(found));
    }
}
