package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.common.DeletionPreview;
import io.serviceregistry.cli.command.common.PagedListing;
import io.serviceregistry.cli.command.option.ConsistencyOptions;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.json.IncidentJson;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.cli.output.text.IncidentFormatter;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ExtendHoldRequest;
import io.serviceregistry.proto.v1.Hold;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.Verb;
import java.time.Duration;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code hold} commands, which let an operator list, extend and end self-preservation. */
@Command(
        name = "hold",
        description = {
            "Manage self-preservation after a mass expiry of leases.",
            "If a mass expiry looks like a network partition, the registry retains the expired"
                    + " instances of each service that has lost most of them. A lookup returns them"
                    + " only if no live instance matches."
        })
public final class SelfPreservationCliCommand extends CommandGroup {
    @Command(name = "list", description = "List the services in self-preservation, with their remaining time.")
    public static final class ListAll extends CliCommand {
        @Mixin
        private IncidentScopeOptions scope = new IncidentScopeOptions();

        @Mixin
        private ConsistencyOptions consistency = new ConsistencyOptions();

        @Override
        protected void execute() {
            PagedListing<Hold> holds = scope.holds(session.admin(), "", consistency.options());
            holds.print(
                    session,
                    IncidentJson.holds(holds.items()),
                    IncidentFormatter::holds,
                    scope.zone().isEmpty()
                            ? "No service is in self-preservation."
                            : "No service retains instances of this zone.");
        }
    }

    @Command(
            name = "extend",
            description = {
                "Give services more time in self-preservation.",
                "It still ends as soon as enough instances recover."
            })
    public static final class Extend extends CliCommand {
        @Mixin
        private HoldSelection selection = new HoldSelection();

        @Option(
                names = "--for",
                required = true,
                paramLabel = "DURATION",
                description = "Time that must be left from now, 1s to 24h. A later time limit is kept.")
        private Duration duration = Duration.ZERO;

        @Override
        protected void execute() {
            if (duration.toSeconds() < 1 || duration.compareTo(Duration.ofDays(1)) > 0) {
                throw new IllegalArgumentException(
                        "--for: " + HumanDuration.format(duration) + " (expected: 1s to 24h)");
            }
            exitWith(selection.change(
                    session,
                    selection.read(session.admin()),
                    this::extend,
                    "Extended self-preservation for %s.",
                    false));
        }

        private Hold extend(Hold hold) {
            var request = ExtendHoldRequest.newBuilder()
                    .setNamespace(hold.getNamespace())
                    .setService(hold.getService())
                    .setMinRemainingMillis(duration.toMillis())
                    .build();
            session.admin().inHomeOf(hold.getNamespace()).call(IncidentServiceGrpc.getExtendHoldMethod(), request);
            return hold.toBuilder()
                    .setRemainingMillis(Math.max(duration.toMillis(), hold.getRemainingMillis()))
                    .build();
        }
    }

    @Command(
            name = "release",
            description = {
                "End self-preservation for services whose expired instances are really down.",
                "Instances whose removal delay has passed are removed within seconds. --zone skips the services"
                        + " that also retain instances of another zone."
            })
    public static final class Release extends CliCommand {

        @Mixin
        private HoldSelection selection = new HoldSelection();

        @Option(
                names = "--dry-run",
                description = "List the services, or the retained instances of one service, and change nothing.")
        private boolean dryRun;

        @Override
        protected void execute() {
            selection
                    .findOnlyService()
                    .ifPresentOrElse(
                            service ->
                                    releaseOne(selection.namespaceFor(service), IncidentScopeOptions.nameOf(service)),
                            this::releaseMany);
        }

        private void releaseMany() {
            String summary = dryRun
                    ? "Dry run: would release %s."
                    : "Released %s. Expired instances whose removal delay has passed are removed within seconds.";
            exitWith(selection.change(
                    session, selection.readWithinZone(session.admin()), this::release, summary, dryRun));
        }

        private Hold release(Hold hold) {
            sendRelease(hold.getNamespace(), hold.getService());
            return hold.toBuilder().clearRemainingMillis().build();
        }

        private ReleaseHoldResponse sendRelease(String namespace, String service) {
            var request = ReleaseHoldRequest.newBuilder()
                    .setNamespace(namespace)
                    .setService(service)
                    .build();
            return session.admin()
                    .inHomeOf(namespace.isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : namespace)
                    .call(AdminServiceGrpc.getReleaseHoldMethod(), request);
        }

        private void releaseOne(String namespace, String service) {
            ServiceQuery query = ServiceQuery.of(service).inNamespace(namespace).withFilter(InstanceFilter.ALL);
            DeletionPreview retained = DeletionPreview.read(
                    session,
                    dryRun,
                    "instance",
                    Rules.of(Set.of(Verb.VERB_DISCOVER), namespace, service),
                    () -> session.client()
                            .allInstances(query)
                            .filter(Instance::held)
                            .map(instance -> instance.key().instanceId()));
            ObjectNode json =
                    WriteResultJson.empty().put("namespace", namespace).put("service", service);
            String subject = retained + " of " + namespace + '/' + service;
            if (dryRun) {
                DeletionPreview.printDryRun(session, json, "would release " + subject, retained);
                return;
            }
            long revision = sendRelease(namespace, service).getHeader().getRevision();
            session.print(
                    retained.addCount(json.put("revision", revision)),
                    "Released " + subject + ": revision " + revision);
        }
    }
}
