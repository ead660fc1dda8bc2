package io.serviceregistry.cli.command.catalog;

import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.OverrideOptions;
import io.serviceregistry.cli.command.option.OverrideScopeArguments;
import io.serviceregistry.cli.output.json.OverrideJson;
import io.serviceregistry.cli.output.text.OverrideText;
import io.serviceregistry.cli.output.text.ServiceText;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.OverridePage;
import io.serviceregistry.client.OverridesQuery;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.StatusOverride;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code override} commands, with which an operator overrides the status of an instance, a service or a zone. */
@Command(
        name = "override",
        description = {
            "Manage status overrides, for maintenance or draining.",
            "An override lowers the status of an instance, a service or a zone, regardless of the"
                    + " status that the instances report."
        })
public final class OverrideCommand extends CommandGroup {

    /** Sets a status override. */
    @Command(
            name = "set",
            description = {
                "Override the status of an instance, a service or a zone.",
                "The affected instances, including those registered later, are DRAINING, OUT_OF_SERVICE"
                        + " or DOWN until the override is cleared or expires. If several overrides apply, the"
                        + " lowest status wins. An override never raises a status and never hides an expired lease."
            })
    public static final class Set implements Callable<Integer> {
        private final CliSession session;

        @Mixin
        private OverrideScopeArguments scope = new OverrideScopeArguments();

        @Option(
                names = "--status",
                required = true,
                paramLabel = "STATUS",
                description = "Status to set: DRAINING, OUT_OF_SERVICE or DOWN.")
        private EffectiveStatus status = EffectiveStatus.DRAINING;

        @Mixin
        private OverrideOptions options = new OverrideOptions();

        public Set(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            return OverrideActions.set(session, options.request(scope.scope(), status, session));
        }
    }

    /** Clears a status override. */
    @Command(
            name = "clear",
            description = {
                "Clear the override of an instance, a service or a zone.",
                "Other overrides that apply to the same instances stay in effect. See 'override list'."
            })
    public static final class Clear implements Callable<Integer> {
        private final CliSession session;

        @Mixin
        private OverrideScopeArguments scope = new OverrideScopeArguments();

        public Clear(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            return OverrideActions.clear(session, scope.scope());
        }
    }

    /** Lists the status overrides. */
    @Command(name = "list", description = "List the overrides of instances, services and zones.")
    public static final class ListAll implements Callable<Integer> {
        private static final int PAGE_SIZE = 1_000; // the server's maximum page size

        private final CliSession session;

        @Option(
                names = {"-n", "--namespace", "--ns"},
                paramLabel = "NAMESPACE",
                description = "Namespace to list. Default: all namespaces.")
        private String namespace = "";

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        public ListAll(CliSession session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            OverridesQuery query = OverridesQuery.all()
                    .withNamespace(namespace)
                    .withPageSize(PAGE_SIZE)
                    .withRead(consistency.options());
            List<StatusOverride> overrides = new ArrayList<>();
            try (RegistryClient client = session.connect()) {
                OverridePage page = client.listOverrides(query);
                overrides.addAll(page.overrides());
                while (page.hasNext()) {
                    page = client.listOverrides(query.withPageToken(page.nextPageToken()));
                    overrides.addAll(page.overrides());
                }
                AnswerHeader header = page.header();
                session.print(OverrideJson.of(header, overrides), () -> print(overrides, header));
            }
            return 0;
        }

        private void print(List<StatusOverride> overrides, AnswerHeader header) {
            if (overrides.isEmpty()) {
                session.terminal().print("No overrides.");
            } else {
                session.terminal().print(OverrideText.table(overrides, header.registryTimeMillis()));
            }
            session.terminal().print("revision " + header.revision() + ", from " + ServiceText.source(header));
        }
    }
}
