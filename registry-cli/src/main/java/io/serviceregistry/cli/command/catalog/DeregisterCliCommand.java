package io.serviceregistry.cli.command.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.BulkWrites;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.DeletionPreview;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code deregister} command, which removes an instance, or all instances of a service. */
@Command(name = "deregister", description = "Deregister an instance, or all instances of a service.")
public final class DeregisterCliCommand extends CliCommand {

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Service name.")
    private String service = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "Instance id. Omit it with --all.")
    private @Nullable String id;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(names = "--all", description = "Deregister all instances of the service. Running clients register again.")
    private boolean all;

    @Mixin
    private DeletionGuard guard = new DeletionGuard();

    @Option(
            names = "--lease",
            paramLabel = "N",
            description = "Deregister only if this is the instance's current lease. Exits with 6 if a newer lease"
                    + " has replaced it. Default: any lease.")
    private long lease;

    @Option(
            names = "--crashed",
            paramLabel = "REASON",
            description = "Report a crash, which counts as a loss. The history shows REASON. Default: a planned stop.")
    private @Nullable String crash;

    @Override
    protected void execute() {
        if (all) {
            if (id != null || lease != 0 || crash != null) {
                throw new IllegalArgumentException("--all excludes ID, --lease and --crashed");
            }
            deregisterAll();
        } else if (id == null) {
            throw new IllegalArgumentException("ID is missing (expected: an instance id, or --all)");
        } else if (guard.isDryRun()) {
            throw new IllegalArgumentException("--dry-run needs --all");
        } else {
            deregister(new InstanceKey(namespace.value(), service, id));
        }
    }

    private void deregisterAll() {
        String name = namespace.value() + '/' + service;
        List<Instance> instances = session.client()
                .allInstances(
                        ServiceQuery.of(service).inNamespace(namespace.value()).withFilter(InstanceFilter.ALL))
                .toList();
        if (instances.isEmpty()) {
            throw new CliException(
                    CliExitCode.NOT_FOUND,
                    ErrorReason.INSTANCE_NOT_FOUND.name(),
                    "the service " + name + " has no instances");
        }
        ObjectNode json =
                WriteResultJson.empty().put("namespace", namespace.value()).put("service", service);
        DeletionPreview found = previewOf(instances);
        if (guard.isDryRun()) {
            DeletionPreview.printDryRun(session, json, "would deregister " + found + " of " + name + '.', found);
            return;
        }
        long healthy = instances.stream().filter(Instance::healthy).count();
        guard.confirm(
                session, List.of(name + " has " + found + " (" + healthy + " healthy)."), "Deregister all of them?");
        DeletionPreview removed =
                previewOf(instances.stream().filter(this::deregisterIfUnchanged).toList());
        session.print(removed.addCount(json), "Deregistered " + removed + " of " + name + '.');
    }

    private static DeletionPreview previewOf(List<Instance> instances) {
        return new DeletionPreview(
                "instance",
                instances.stream().map(each -> each.key().instanceId()).toList());
    }

    /** Returns false if the instance has left or has registered again since it was listed. */
    private boolean deregisterIfUnchanged(Instance instance) {
        try {
            BulkWrites.throttled(
                    session.clock(), () -> session.client().deregister(instance.key(), instance.leaseId()));
            return true;
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.INSTANCE_NOT_FOUND && e.reason() != ErrorReason.LEASE_REPLACED) {
                throw e;
            }
            return false;
        }
    }

    private void deregister(InstanceKey key) {
        DeregisterRequest.Builder request = DeregisterRequest.newBuilder().setLeaseId(lease);
        request.getKeyBuilder()
                .setNamespace(key.namespace())
                .setService(key.service())
                .setInstanceId(key.instanceId());
        if (crash != null) {
            request.setCrashed(true).setReason(crash);
        }
        DeregisterResponse response = session.admin()
                .inHomeOf(key.namespace())
                .call(RegistrationServiceGrpc.getDeregisterMethod(), request.build());
        long revision = response.getHeader().getRevision();
        session.print(
                WriteResultJson.of(key).put("revision", revision), "Deregistered " + key + ": revision " + revision);
        if (crash != null && !response.getReasonRecorded()) {
            session.terminal()
                    .notice("warning: the cluster recorded a planned stop, because its upgrade to 2.0 is not final");
        }
    }
}
