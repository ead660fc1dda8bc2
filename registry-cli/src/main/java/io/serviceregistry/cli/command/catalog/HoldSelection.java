package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.json.IncidentJson;
import io.serviceregistry.cli.output.text.IncidentFormatter;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.Hold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select services in self-preservation, and the loop that sends one write for each of them. */
final class HoldSelection {
    @Parameters(arity = "0..*", paramLabel = "SERVICE", description = "Service names.")
    private List<String> services = new ArrayList<>();

    @Option(names = "--all", description = "Select all services in self-preservation.")
    private boolean all;

    @Mixin
    private IncidentScopeOptions scope = new IncidentScopeOptions();

    private final List<Hold> changed = new ArrayList<>();
    private final Map<String, String> skipped = new TreeMap<>();

    /** Returns the service if exactly one is named. */
    Optional<String> findOnlyService() {
        validate();
        return services.size() == 1 ? Optional.of(services.get(0)) : Optional.empty();
    }

    String namespaceFor(String service) {
        return scope.namespaceFor(service);
    }

    /** Returns the selected services. Fails if a named service is not in self-preservation, so that a typo changes nothing. */
    List<Hold> read(AdminCalls admin) {
        validate();
        return services.isEmpty()
                ? readMatching(admin)
                : services.stream()
                        .distinct()
                        .map(service -> readOne(admin, service))
                        .toList();
    }

    /** Like {@link #read}, but skips the services that also retain instances outside the selected zone, which may still be running. */
    List<Hold> readWithinZone(AdminCalls admin) {
        List<Hold> within = new ArrayList<>();
        for (Hold hold : read(admin)) {
            if (scope.zone().isEmpty() || hold.getZonesCount() == 1) {
                within.add(hold);
            } else {
                skipped.put(name(hold), "it also retains instances outside " + scope.zone() + "; release it by name");
            }
        }
        return within;
    }

    /**
     * Sends the writes and prints the result. Continues after a missing permission, because a caller may see more services than it operates.
     *
     * @param write changes a service and returns its new state
     * @param summary the last line, with {@code %s} for the number of services
     * @return the exit code
     */
    int change(
            CliInvocationContext session, List<Hold> holds, UnaryOperator<Hold> write, String summary, boolean dryRun) {
        int exitCode = CliExitCode.OK.number();
        for (Hold hold : holds) {
            try {
                changed.add(dryRun ? hold : write.apply(hold));
            } catch (RegistryException e) {
                if (e.reason() == ErrorReason.SERVICE_NOT_HELD) {
                    skipped.put(name(hold), "its self-preservation has already ended");
                } else if (e.reason() == ErrorReason.PERMISSION_DENIED) {
                    skipped.put(name(hold), String.valueOf(e.getMessage()));
                    exitCode = CliExitCode.REFUSED.number();
                } else {
                    session.noticeUnlessJson("Stopped at " + name(hold) + ", after changing " + count());
                    throw e;
                }
            }
        }
        print(session, summary.replace("%s", count()), dryRun);
        return exitCode;
    }

    private void print(CliInvocationContext session, String summary, boolean dryRun) {
        ObjectNode json = IncidentJson.holds(changed).put("dry_run", dryRun);
        List<String> lines = new ArrayList<>();
        if (!changed.isEmpty()) {
            lines.addAll(IncidentFormatter.holds(changed).lines(session.style()));
        }
        ObjectNode reasons = json.putObject("skipped");
        skipped.forEach((service, reason) -> {
            reasons.put(service, reason);
            lines.add(TerminalEscaper.escape("Skipped " + service + ": " + reason));
        });
        lines.add(summary);
        session.print(json, lines);
    }

    private void validate() {
        if (services.contains("")
                || services.contains("*")
                || services.isEmpty() == (!all && scope.zone().isEmpty())) {
            throw new IllegalArgumentException("give either service names, --zone or --all");
        }
    }

    /** Fails if a zone selects nothing, because a misspelled zone would otherwise let self-preservation run out unnoticed. */
    private List<Hold> readMatching(AdminCalls admin) {
        List<Hold> holds = scope.holds(admin, "", ReadOptions.linearizable()).items();
        if (holds.isEmpty() && !scope.zone().isEmpty()) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "SERVICE_NOT_HELD",
                    "no service retains instances of the zone " + scope.zone() + "; 'hold list' shows the zones");
        }
        return holds;
    }

    private Hold readOne(AdminCalls admin, String service) {
        return scope.holds(admin, service, ReadOptions.linearizable()).items().stream()
                .findFirst()
                .orElseThrow(() -> new CliException(
                        CliExitCode.FAILED,
                        "SERVICE_NOT_HELD",
                        namespaceFor(service) + '/' + IncidentScopeOptions.nameOf(service)
                                + " is not in self-preservation; nothing was changed"));
    }

    private String count() {
        return changed.size() + (changed.size() == 1 ? " service" : " services");
    }

    private static String name(Hold hold) {
        return hold.getNamespace() + '/' + hold.getService();
    }
}
