package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.command.option.OverrideOptions;
import io.serviceregistry.cli.command.option.WeightScopeArguments;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.StatusOverrideFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.OverridesQuery;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceImpact;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ShiftEffect;
import io.serviceregistry.client.TrafficPreview;
import io.serviceregistry.client.TrafficShift;
import io.serviceregistry.client.TrafficShiftPage;
import io.serviceregistry.client.WeightOverride;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.internal.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The {@code weight} commands, with which an operator shifts traffic between the instances of a service. */
@Command(
        name = "weight",
        description = {
            "Manage weight overrides, such as for a canary.",
            "An override replaces the weight that instances declare, also after they restart."
        })
public final class WeightCliCommand extends CommandGroup {
    @Command(
            name = "set",
            description = {
                "Set the weight or share of an instance, or of those that match a selector.",
                "The override also applies to instances that register later. An edit keeps the reason and the expiry that it does not name."
            })
    public static final class SetWeight extends CliCommand {
        @Mixin
        private WeightScopeArguments arguments = new WeightScopeArguments();

        @Option(names = "--weight", paramLabel = "N", description = "Weight of each selected instance, 1 to 1000000.")
        private @Nullable Integer weight;

        @Option(
                names = "--share",
                paramLabel = "PERCENT",
                converter = Percent.class,
                description =
                        "Total share of the calls for the selected instances, 0 to 100. It is kept while the service scales.")
        private @Nullable Double share;

        @Mixin
        private OverrideOptions options = new OverrideOptions();

        @Mixin
        private OutageGuard guard = new OutageGuard();

        @Override
        protected void execute() {
            WeightScope scope = arguments.scope();
            if ((weight == null) == (share == null)) {
                throw new IllegalArgumentException("specify exactly one of --weight and --share");
            }
            TrafficShift shift = options.applyTo(
                    weight != null
                            ? TrafficShift.toWeight(scope, weight)
                            : TrafficShift.toShare(scope, Objects.requireNonNull(share)),
                    session);
            reviewAndWrite(shift);
        }

        private void reviewAndWrite(TrafficShift shift) {
            TrafficPreview<ShiftEffect> traffic = session.client().previewTraffic(shift);
            ShiftEffect preview = traffic.effect();
            List<ServiceImpact> affected = Stream.of(preview.service())
                    .filter(each -> each.healthyAfter() * 2 < each.healthyBefore())
                    .toList();
            ObjectNode json = json(shift.scope()).setAll(guard.review(session, traffic, affected, preview.warnings()));
            ShiftEffect effect = guard.isDryRun()
                    ? preview
                    : session.client().shiftTraffic(shift.withIfAvailable(guard.isConditional(affected)));
            WeightOverride override = effect.override();
            json.put("weight", override.weight())
                    .put("revision", effect.header().revision())
                    .put("dry_run", guard.isDryRun())
                    .put("share_percent", share)
                    .put("resulting_share_percent", effect.resultingSharePercent());
            effect.warnings().forEach(json.putArray("warnings")::add);
            long expiresAtMillis = preview.override().expiresAtMillis();
            String message = (share == null
                            ? "Weight of " + shift.scope() + ": " + weight
                            : "Share of " + shift.scope() + ": " + StatusOverrideFormatter.percent(share))
                    + (expiresAtMillis == 0
                            ? ""
                            : " (ends "
                                    + StatusOverrideFormatter.expiresIn(
                                            expiresAtMillis, preview.header().registryTimeMillis())
                                    + ')')
                    + StatusOverrideFormatter.outcome(effect.header(), effect.registered(), guard.isDryRun());
            if (guard.isDryRun()) {
                session.print(
                        json,
                        List.of(
                                TerminalEscaper.escape(message),
                                "Resulting share of the calls: "
                                        + StatusOverrideFormatter.percent(effect.resultingSharePercent())));
            } else {
                printResult(session, shift.scope(), json, message);
            }
        }
    }

    @Command(name = "clear", description = "Clear a weight override.")
    public static final class Clear extends CliCommand {
        @Mixin
        private WeightScopeArguments arguments = new WeightScopeArguments();

        @Override
        protected void execute() {
            WeightScope scope = arguments.scope();
            AnswerHeader header = session.client().clearWeightOverride(scope);
            printResult(
                    session,
                    scope,
                    json(scope).put("revision", header.revision()),
                    "Cleared the weight override of " + scope + ": revision " + header.revision());
        }
    }

    @Command(name = "show", description = "Show the weight and the share of the calls of each instance.")
    public static final class Show extends CliCommand {
        @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
        private String service = "";

        @Mixin
        private NamespaceOption namespace = new NamespaceOption();

        @Override
        protected void execute() {
            TrafficShares shares = shares(session, WeightScope.service(namespace.value(), service));
            ObjectNode json =
                    WriteResultJson.empty().put("namespace", namespace.value()).put("service", service);
            shares.addTo(json);
            session.print(json, shares.table().lines(session.style()));
        }
    }

    @Command(name = "list", description = "List the weight overrides.")
    public static final class ListAll extends CliCommand {
        @Option(
                names = {"-n", "--namespace", "--ns"},
                paramLabel = "NAMESPACE",
                description = "Namespace to list. Default: REGISTRY_NAMESPACE, then all namespaces.")
        private String namespace = "";

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            OverridesQuery query = OverridesQuery.all()
                    .withNamespace(ServiceName.emptyIfAll(namespace))
                    .withPageSize(PagedListing.PAGE_SIZE)
                    .withRead(consistency.options());
            PagedListing<TrafficShiftPage.Entry> all = PagedListing.fetchAll(
                    token -> session.client().listTrafficShifts(query.withPageToken(token)),
                    TrafficShiftPage::overrides,
                    TrafficShiftPage::nextPageToken,
                    TrafficShiftPage::header);
            long now = all.header().registryTimeMillis();
            ObjectNode json = WriteResultJson.empty()
                    .put("revision", all.header().revision())
                    .put("registry_time_millis", now);
            ArrayNode list = json.putArray("overrides");
            for (TrafficShiftPage.Entry entry : all.items()) {
                WeightOverride each = entry.override();
                list.add(json(each.scope())
                        .put("weight", each.weight())
                        .put(
                                "share_percent",
                                entry.sharePercent().isPresent()
                                        ? entry.sharePercent().getAsDouble()
                                        : null)
                        .put("reason", each.reason())
                        .put("owner", each.owner())
                        .put("set_by", each.setBy().isEmpty() ? null : each.setBy())
                        .put("expires_at_millis", each.expiresAtMillis() == 0 ? null : each.expiresAtMillis()));
            }
            all.print(
                    session,
                    json,
                    overrides -> StatusOverrideFormatter.weightTable(overrides, now),
                    "No weight overrides.");
        }
    }

    /** Parses a number with an optional percent sign. */
    static final class Percent implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            if (!text.matches("[0-9]*\\.?[0-9]+%?")) {
                throw new TypeConversionException(text + " (expected: a percentage, such as 5 or 0.5%)");
            }
            return Double.valueOf(text.replace("%", ""));
        }
    }

    /** Confirms a write, with the resulting shares. The write has succeeded even if they cannot be read, as without {@code discover}. */
    private static void printResult(CliInvocationContext session, WeightScope scope, ObjectNode json, String message) {
        List<String> lines = new ArrayList<>(List.of(TerminalEscaper.escape(message)));
        try {
            if (selected(session, scope).isEmpty()) {
                lines.add("No registered instance matches.");
            }
            TrafficShares shares = shares(session, scope);
            shares.addTo(json);
            lines.addAll(shares.table().lines(session.style()));
        } catch (RegistryException e) {
            json.putNull("instances");
            lines.add(TerminalEscaper.escape("Cannot show the resulting shares: " + e.getMessage()));
        }
        session.print(json, lines);
    }

    private static TrafficShares shares(CliInvocationContext session, WeightScope scope) {
        return new TrafficShares(session.client().allInstances(query(scope)).toList());
    }

    private static Set<InstanceKey> selected(CliInvocationContext session, WeightScope scope) {
        return session.client()
                .allInstances(query(scope).withSelector(scope.selector()))
                .map(Instance::key)
                .filter(key -> scope.instanceId().isEmpty() || key.instanceId().equals(scope.instanceId()))
                .collect(Collectors.toSet());
    }

    private static ServiceQuery query(WeightScope scope) {
        return ServiceQuery.of(scope.service()).inNamespace(scope.namespace()).withFilter(InstanceFilter.ALL);
    }

    private static ObjectNode json(WeightScope scope) {
        return WriteResultJson.empty()
                .put("namespace", scope.namespace())
                .put("service", scope.service())
                .put("instance_id", scope.instanceId())
                .put("selector", scope.selector());
    }
}
