package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.option.OverrideOptions;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.StatusOverrideFormatter;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.DrainEffect;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.FeatureLevelTooLowException;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.OverrideAnswer;
import io.serviceregistry.client.TrafficPreview;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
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

    void run(CliInvocationContext session, InstanceSelection selection, EffectiveStatus status) {
        Drain drain = options.applyTo(Drain.of(selection), session)
                .withStatus(status)
                .withExceptServices(exceptedServices())
                .withIfAvailable(false);
        ObjectNode json = WriteResultJson.of(selection).put("status", status.name());
        OverrideAnswer answer;
        Duration lifetime = drain.expiresAfter() == null ? Duration.ZERO : drain.expiresAfter();
        try {
            DrainEffect effect = reviewAndWrite(session, drain, json);
            answer = new OverrideAnswer(effect.header(), OptionalLong.of(effect.registered()));
            lifetime = effect.expiresAfter();
        } catch (FeatureLevelTooLowException e) {
            answer = session.client()
                    .overrideStatus(drain.findOverrideRequest()
                            .filter(request -> !guard.isRequested())
                            .orElseThrow(() -> e));
        }
        json.put("revision", answer.header().revision())
                .put("dry_run", guard.isDryRun())
                .put("expires_after_millis", lifetime.isZero() ? null : lifetime.toMillis());
        answer.registered().ifPresent(registered -> json.put("registered", registered));
        session.print(json, StatusOverrideFormatter.set(drain, lifetime, answer, guard.isDryRun()));
    }

    /** Splits the lists here, because picocli drops a trailing empty name, and the service that it stood for would be drained. */
    private List<String> exceptedServices() {
        List<String> names = exceptions.stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .toList();
        if (names.contains("")) {
            throw new IllegalArgumentException("--except: an empty name (expected: NAME or NAMESPACE/NAME)");
        }
        return names;
    }

    private DrainEffect reviewAndWrite(CliInvocationContext session, Drain drain, ObjectNode json) {
        TrafficPreview<DrainEffect> traffic = session.client().previewTraffic(drain);
        DrainEffect preview = traffic.effect();
        List<String> uncovered = new ArrayList<>();
        ArrayNode list = json.putArray("uncovered_namespaces");
        preview.uncoveredNamespaces().forEach((namespace, instances) -> {
            uncovered.add(namespace + " (" + instances + ')');
            list.addObject().put("namespace", namespace).put("instances", instances);
        });
        String warning = "Matching instances keep serving in other namespaces: " + ImpactReport.abbreviate(uncovered)
                + ". --all-namespaces covers them.";
        json.setAll(
                guard.review(session, traffic, preview.services(), uncovered.isEmpty() ? List.of() : List.of(warning)));
        return guard.isDryRun()
                ? preview
                : session.client().drain(drain.withIfAvailable(guard.isConditional(session, preview.services())));
    }
}
