package io.serviceregistry.cli.command.agent;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.SignalHandlers;
import io.serviceregistry.cli.command.common.WatchStatusMessages;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.template.AtomicFileWriter;
import io.serviceregistry.cli.template.Debouncer;
import io.serviceregistry.cli.template.FileTemplate;
import io.serviceregistry.cli.template.ShellCommand;
import io.serviceregistry.cli.template.TemplateRenderer;
import io.serviceregistry.cli.template.TemplateSectionQuery;
import io.serviceregistry.cli.template.TemplateSectionWatch;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.internal.ServiceName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code template} command, which renders files from templates and updates them whenever the services change. */
@Command(
        name = "template",
        description = {
            "Render files from Mustache templates and keep them up to date.",
            "A typical use is the upstream list of a proxy. Runs until interrupted, and leaves the"
                    + " files unchanged while the registry is unreachable. Restores a file that is deleted or edited. SIGHUP stops it only if it runs in a"
                    + " terminal.",
            "",
            "  {{#service payments}}",
            "  server {{address}} weight={{weight}};",
            "  {{/service}}",
            "",
            "The section 'service [NAMESPACE/]NAME [SELECTOR]' repeats for each healthy instance with"
                    + " a usable address. With ^ instead of #, it renders only if there is none. Its fields:",
            "  address, host, port, scheme  of the first endpoint; address is host:port",
            "  name, namespace              of the service",
            "  cluster, #stale              its cluster, and if that mirror is stale",
            "  id, zone, meta.KEY           as registered",
            "  weight                       the effective weight",
            "  weight256                    the weight, scaled down to HAProxy's 1..256",
            "  -index, #-first, #-last      position in the list, starting at 1",
            "  #ip                          if the host is an IP address",
            "  #tls                         if the scheme is https, grpcs or wss",
            "  #tag.NAME, #meta.KEY         if the instance has it",
            "  #tags                        for each tag, which is {{.}}",
            "  #endpoint.NAME               with the address of that endpoint",
            "The section 'services [NAMESPACE/] [SELECTOR]' repeats for each service, with name, namespace and the section #instances, which has the fields above.",
            "To read another cluster, append ~cluster=CLUSTER, ~failover or ~failover=MIN_HEALTHY to NAME.",
            "Values other than addresses are limited to 255 characters from A-Z a-z 0-9 . _ -. Any other"
                    + " character, and a missing value, is rendered as _.",
            ""
        })
public final class TemplateCliCommand extends CliCommand {
    /** Interval at which the locally cached service views are polled. Polling sends no request. */
    private static final Duration TICK = Duration.ofMillis(50);

    @Parameters(
            arity = "1..*",
            paramLabel = "TEMPLATE:FILE",
            description = "Template file, read at startup, and the output file to render.")
    private List<String> pairs = List.of();

    @Option(
            names = "--check",
            paramLabel = "COMMAND",
            description = "Shell command that validates the new files before they are installed. It receives them"
                    + " as $1, $2 and so on: 'haproxy -c -f \"$1\"'. If it fails, no file is replaced, and it"
                    + " is retried every 5s.")
    private @Nullable String check;

    @Option(
            names = "--in-place",
            description = "Overwrite the files instead of renaming new ones over them. Automatic for a file that is"
                    + " bind-mounted on this machine.")
    private boolean inPlace;

    @Option(
            names = "--reload",
            paramLabel = "COMMAND",
            description = "Shell command to run at startup and after files have changed. Retried every 5s if it fails.")
    private @Nullable String reload;

    @Option(
            names = "--reload-timeout",
            paramLabel = "DURATION",
            description = "Time after which a --reload or --check command is killed. Default: 30s.")
    private Duration reloadTimeout = Duration.ofSeconds(30);

    @Option(
            names = "--quiet-period",
            paramLabel = "DURATION",
            description = "Time without changes to wait before writing. Writes after five times this period at the"
                    + " latest. Default: 1s.")
    private Duration quiet = Duration.ofSeconds(1);

    @Option(names = "--once", description = "Render the files, run the reload command, and exit.")
    private boolean once;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    /** Whether the reload command must run. Initially true, because an earlier run may have written the files and failed to reload. */
    private boolean reloadPending = true;

    @Override
    protected void execute() throws InterruptedException {
        Map<Path, FileTemplate> templates = TemplateArguments.read(pairs, namespace.value());
        if (check != null && !check.matches("(?s).*\\$\\{?[1-9@*].*")) {
            notice("the --check command does not use \"$1\", so it does not validate the new file");
        }
        if (!once) {
            session.terminal().neverBlock();
            SignalHandlers.handleHangUp(() -> notice("ignoring SIGHUP: templates are only read at startup"));
            SignalHandlers.handle("USR2", () -> notice("ignoring SIGUSR2"));
        }
        try (RegistryClient client = session.connectLongLived()) {
            Map<TemplateSectionQuery, TemplateSectionWatch> views = new LinkedHashMap<>();
            templates
                    .values()
                    .forEach(template -> template.queries()
                            .forEach(query -> views.computeIfAbsent(
                                    query, absent -> TemplateSectionWatch.open(client, query, session.clock()))));
            TemplateRenderer rendering = new TemplateRenderer(
                    templates,
                    query -> Objects.requireNonNull(views.get(query)).current(),
                    query -> Objects.requireNonNull(views.get(query)).isStale(),
                    this::notice);
            awaitRegistry(views.values());
            views.forEach(this::warnIfEmpty);
            if (once) {
                publish(rendering.tryRender().orElseThrow());
            } else {
                follow(rendering, views.values());
            }
        }
    }

    /** Waits for the initial data. A rejection is an operator error and fails the command. An outage fails it only with {@code --once}. */
    private void awaitRegistry(Collection<TemplateSectionWatch> views) {
        try {
            PollingDeadline deadline =
                    PollingDeadline.of(session.clock(), session.options().timeout(), TICK);
            views.forEach(view -> view.awaitSynced(Collections.max(List.of(deadline.remaining(), Duration.ZERO))));
        } catch (UnavailableException unavailable) {
            if (once) {
                throw unavailable;
            }
            notice(unavailable.getMessage() + "; the files stay unchanged until the registry responds");
        }
    }

    /** Warns if a query matches no instance. The service name may be misspelled, or the service may not be registered yet. */
    private void warnIfEmpty(TemplateSectionQuery query, TemplateSectionWatch view) {
        if (view.isConnected() && view.current().all().isEmpty()) {
            notice("no instance of " + query.view().namespace() + '/'
                    + (query.view().service().isEmpty() ? "*" : query.view().service())
                    + " is registered or selected: its list is empty"
                    + ServiceName.elsewhere(query.view().service(), view.otherNamespaces()));
        }
    }

    private void follow(TemplateRenderer rendering, Collection<TemplateSectionWatch> views)
            throws InterruptedException {
        CliClock clock = session.clock();
        Debouncer<Map<Path, String>> period = new Debouncer<>(quiet);
        WatchStatusMessages messages = new WatchStatusMessages(clock);
        while (true) {
            report(views, messages);
            Optional<Map<Path, String>> texts = rendering.tryRender();
            if (texts.isPresent() && period.isDue(texts.get(), clock.monotonicNanos())) {
                try {
                    publish(texts.get());
                } catch (CliException failure) {
                    notice(failure.getMessage() + "; trying again");
                    period.retry(clock.monotonicNanos());
                }
            }
            clock.sleep(TICK);
        }
    }

    /** Prints connection problems, preferring a disconnected view. Throws if that view's watch was rejected. */
    private void report(Collection<TemplateSectionWatch> views, WatchStatusMessages messages) {
        TemplateSectionWatch worst = Collections.min(views, Comparator.comparing(TemplateSectionWatch::isConnected));
        WatchState state = worst.state();
        if (state instanceof WatchState.Rejected rejected) {
            throw rejected.cause();
        }
        if (state.refusal().isPresent() && worst.current().source() == ServiceSnapshot.Source.NONE) {
            throw state.refusal().get();
        }
        messages.line(state).ifPresent(this::notice);
    }

    private void publish(Map<Path, String> texts) {
        new AtomicFileWriter(inPlace, check == null ? null : shell("check", check)::run).write(texts, file -> {
            reloadPending = true;
            session.print(event("written").put("file", file.toString()), timestamped("wrote " + file));
        });
        if (reloadPending && reload != null) {
            shell("reload", reload).run(List.of());
            reloadPending = false;
            session.print(event("reloaded"), timestamped("reloaded"));
        }
    }

    private ShellCommand shell(String option, String command) {
        return new ShellCommand(option, command, reloadTimeout, session.locale());
    }

    private static ObjectNode event(String name) {
        return JsonNodeFactory.instance.objectNode().put("event", name);
    }

    private void notice(String line) {
        session.terminal().notice(timestamped("registryctl: " + TerminalEscaper.escape(line)));
    }

    private String timestamped(String line) {
        return once ? line : session.clock().now().truncatedTo(ChronoUnit.SECONDS) + " " + line;
    }
}
