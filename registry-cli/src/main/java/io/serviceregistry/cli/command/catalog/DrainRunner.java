package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.option.OverrideOptions;
import io.serviceregistry.cli.command.option.OverrideScopeArguments;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.StatusOverrideFormatter;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.DrainEffect;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.TrafficPreview;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the execution that {@code drain} and {@code override set} share. */
final class DrainRunner {
    @Option(
            names = "--except",
            paramLabel = "SERVICE",
            description = "Services to leave alone, as NAME or NAMESPACE/NAME, separated by commas. Repeatable.")
    private List<String> exceptions = new ArrayList<>();

    @Mixin
    private OverrideOptions options = new OverrideOptions();

    @Mixin
    private OutageGuard guard = new OutageGuard();

    void run(CliInvocationContext session, OverrideScopeArguments arguments, EffectiveStatus status) {
        InstanceSelection selection = arguments.selection(session);
        Drain drain = options.applyTo(Drain.of(selection), session)
                .withStatus(status)
                .withExceptServices(exceptedServices(isImplicitlyEverywhere(arguments, selection)))
                .withIfAvailable(false);
        ObjectNode json = WriteResultJson.of(selection).put("status", status.name());
        DrainEffect effect;
        try {
            effect = reviewAndWrite(session, drain, arguments.leavesNamespaceOpen(), json);
        } catch (RegistryException e) {
            throw explained(e, arguments, selection);
        }
        Duration lifetime = effect.expiresAfter();
        json.put("revision", effect.header().revision())
                .put("dry_run", guard.isDryRun())
                .put("expires_after_millis", lifetime.isZero() ? null : lifetime.toMillis())
                .put("registered", effect.registered());
        session.print(json, StatusOverrideFormatter.set(drain, effect, guard.isDryRun()));
    }

    static boolean isImplicitlyEverywhere(OverrideScopeArguments arguments, InstanceSelection selection) {
        return arguments.leavesNamespaceOpen() && selection.namespace().equals(InstanceSelection.ALL_NAMESPACES);
    }

    /** Adds the remedy if a permission is missing for all namespaces, which the user did not name. */
    static RuntimeException explained(
            RegistryException failure, OverrideScopeArguments arguments, InstanceSelection selection) {
        return failure.reason() == ErrorReason.PERMISSION_DENIED && isImplicitlyEverywhere(arguments, selection)
                ? new CliException(
                        CliExitCode.REFUSED,
                        "PERMISSION_DENIED",
                        failure.getMessage() + "; a host or zone covers all namespaces, unless you pass --namespace")
                : failure;
    }

    /** Splits the lists here, because picocli drops a trailing empty name, and the service that it stood for would be drained. */
    private List<String> exceptedServices(boolean qualify) {
        List<String> names = exceptions.stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .toList();
        if (names.contains("")) {
            throw new IllegalArgumentException("--except: an empty name (expected: NAME or NAMESPACE/NAME)");
        }
        return names.stream()
                .map(name -> qualify && !name.contains("/") ? InstanceKey.DEFAULT_NAMESPACE + '/' + name : name)
                .toList();
    }

    private DrainEffect reviewAndWrite(
            CliInvocationContext session, Drain drain, boolean namespaceOpen, ObjectNode json) {
        TrafficPreview<DrainEffect> traffic = session.client().previewTraffic(drain);
        DrainEffect preview = traffic.effect();
        List<String> uncovered = new ArrayList<>();
        ArrayNode list = json.putArray("uncovered_namespaces");
        preview.uncoveredNamespaces().forEach((namespace, instances) -> {
            uncovered.add(namespace + " (" + instances + ')');
            list.addObject().put("namespace", namespace).put("instances", instances);
        });
        if (namespaceOpen && !uncovered.isEmpty()) {
            String namespace = drain.selection().namespace();
            throw new IllegalArgumentException("REGISTRY_NAMESPACE is " + namespace
                    + ", but matching instances also serve in " + ImpactReport.abbreviate(uncovered)
                    + ": pass --all-namespaces, or --namespace " + namespace);
        }
        String warning = "Matching instances keep serving in other namespaces: " + ImpactReport.abbreviate(uncovered)
                + ". --all-namespaces covers them.";
        json.setAll(
                guard.review(session, traffic, preview.services(), uncovered.isEmpty() ? List.of() : List.of(warning)));
        return guard.isDryRun()
                ? preview
                : session.client().drain(drain.withIfAvailable(guard.isConditional(preview.services())));
    }
}
