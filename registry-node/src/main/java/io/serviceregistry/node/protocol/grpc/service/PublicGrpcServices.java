package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.BindableService;
import io.grpc.stub.ServerCalls;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.DiagnosticOperations;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.MembershipOperations;
import io.serviceregistry.node.api.operation.OverrideOperations;
import io.serviceregistry.node.api.operation.QuotaOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.operation.TrafficOperations;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.protocol.common.ProtocolInstanceImporter;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import java.util.List;
import java.util.concurrent.Executor;

/** Creates the gRPC services of the public {@code registry.v1} API, which both the gRPC server and the REST API use. */
public final class PublicGrpcServices {
    private PublicGrpcServices() {}

    /**
     * Returns the gRPC services that expose the given API operations.
     *
     * @param backups runs one task per backup, which blocks until the client has read the backup
     * @param largeResponses builds the responses that would occupy an event loop for too long
     */
    public static List<BindableService> of(
            ApiOperations operations,
            DiagnosticOperations diagnostics,
            AdmissionControl admission,
            ClusterTopology cluster,
            ConsensusView consensus,
            Executor backups,
            Executor largeResponses,
            ProtocolInstanceImporter.DataValidator importValidator) {
        ResponseHeaderMapper headers = new ResponseHeaderMapper(cluster, consensus, admission::foundingId);
        ProtobufInstanceCache instances = new ProtobufInstanceCache();
        LookupResultCache selections = new LookupResultCache(instances);
        WatchResponseMapper watched = new WatchResponseMapper(headers, instances, operations.watches());
        return List.of(
                new RegistrationGrpcService(operations.registrations(), admission, headers, watched::takeBookmarks),
                new BackupImportGrpcService(
                        new ProtocolInstanceImporter(operations, importValidator, largeResponses), headers),
                new DiscoveryGrpcService(
                        operations.discovery(),
                        operations.namespaces(),
                        operations.pastChanges(),
                        operations.watches(),
                        new LookupResponder(largeResponses, selections, headers::of),
                        watched,
                        headers),
                admin(operations, new BackupGrpcMethod(operations.backups(), backups, cluster, consensus, headers)),
                new DiagnosticsGrpcService(diagnostics, operations.consumers(), operations.status(), headers),
                access(operations.granting(), operations.history()),
                quotas(operations.quotas()),
                traffic(operations.traffic()),
                incidents(operations),
                new LockGrpcService(operations.locks(), headers),
                new KeyValueGrpcService(operations.keys(), headers),
                new FederatedReadGrpcService(
                        new FederationGrpcService(operations.remoteLister(), operations.remotes()),
                        operations.federation(),
                        new LookupResponder(largeResponses, selections, headers::withCluster),
                        watched));
    }

    private static BindableService admin(ApiOperations operations, BackupGrpcMethod backup) {
        StatusOperations status = operations.status();
        MembershipOperations membership = operations.membership();
        OverrideOperations overrides = operations.overrides();
        StatusOverrideLister lister = operations.overrideLister();
        return new GrpcServiceBinder(AdminServiceGrpc.getServiceDescriptor())
                .read(
                        AdminServiceGrpc.getStatusMethod(),
                        (caller, request) -> status.status(caller).thenApply(own -> () -> own))
                .read(AdminServiceGrpc.getListMembersMethod(), status::listMembers)
                .read(AdminServiceGrpc.getListClusterEventsMethod(), status::listClusterEvents)
                .write(AdminServiceGrpc.getTransferLeadershipMethod(), membership::transferLeadership)
                .write(AdminServiceGrpc.getAddMemberMethod(), membership::addMember)
                .write(AdminServiceGrpc.getRemoveMemberMethod(), membership::removeMember)
                .write(AdminServiceGrpc.getReplaceMemberMethod(), membership::replaceMember)
                .write(AdminServiceGrpc.getBootstrapClusterMethod(), membership::bootstrapCluster)
                .write(AdminServiceGrpc.getFinalizeUpgradeMethod(), membership::finalizeUpgrade)
                .write(AdminServiceGrpc.getSetOverrideMethod(), overrides::setOverride)
                .write(AdminServiceGrpc.getClearOverrideMethod(), overrides::clearOverride)
                .write(AdminServiceGrpc.getSetWeightOverrideMethod(), overrides::setWeightOverride)
                .write(AdminServiceGrpc.getClearWeightOverrideMethod(), overrides::clearWeightOverride)
                .write(AdminServiceGrpc.getReleaseHoldMethod(), overrides::releaseHold)
                .write(AdminServiceGrpc.getDeleteNamespaceMethod(), operations.namespaceDeleter()::deleteNamespace)
                .read(AdminServiceGrpc.getListOverridesMethod(), lister::listOverrides)
                .read(AdminServiceGrpc.getListWeightOverridesMethod(), lister::listWeightOverrides)
                .bind(AdminServiceGrpc.getBackupMethod(), ServerCalls.asyncServerStreamingCall(backup));
    }

    private static BindableService access(GrantOperations grants, ServiceHistoryReader history) {
        return new GrpcServiceBinder(AccessServiceGrpc.getServiceDescriptor())
                .read(AccessServiceGrpc.getWhoAmIMethod(), grants::whoAmI)
                .read(AccessServiceGrpc.getDescribeSignOnMethod(), grants::describeSignOn)
                .read(AccessServiceGrpc.getListGrantsMethod(), grants::listGrants)
                .read(AccessServiceGrpc.getListMissingRightsMethod(), grants::listMissingRights)
                .write(AccessServiceGrpc.getSetGrantMethod(), grants::setGrant)
                .write(AccessServiceGrpc.getRotateTokenMethod(), grants::rotateToken)
                .write(AccessServiceGrpc.getRevokeGrantMethod(), grants::revokeGrant)
                .write(AccessServiceGrpc.getSetAccessModeMethod(), grants::setAccessMode)
                .read(AccessServiceGrpc.getListHistoryMethod(), history::listHistory);
    }

    private static BindableService traffic(TrafficOperations traffic) {
        return new GrpcServiceBinder(TrafficServiceGrpc.getServiceDescriptor())
                .write(TrafficServiceGrpc.getDrainMethod(), traffic::drain)
                .write(TrafficServiceGrpc.getUndrainMethod(), traffic::undrain)
                .write(TrafficServiceGrpc.getShiftTrafficMethod(), traffic::shiftTraffic)
                .read(TrafficServiceGrpc.getPreviewClearMethod(), traffic::previewClear);
    }

    private static BindableService incidents(ApiOperations operations) {
        return new GrpcServiceBinder(IncidentServiceGrpc.getServiceDescriptor())
                .read(IncidentServiceGrpc.getSearchHistoryMethod(), operations.history()::searchHistory)
                .read(IncidentServiceGrpc.getListLossesMethod(), operations.history()::listLosses)
                .read(IncidentServiceGrpc.getListHoldsMethod(), operations.history()::listHolds)
                .read(IncidentServiceGrpc.getExplainTrafficMethod(), operations.explainer()::explainTraffic)
                .write(IncidentServiceGrpc.getExtendHoldMethod(), operations.overrides()::extendHold);
    }

    private static BindableService quotas(QuotaOperations quotas) {
        return new GrpcServiceBinder(QuotaServiceGrpc.getServiceDescriptor())
                .write(QuotaServiceGrpc.getSetQuotaMethod(), quotas::setQuota)
                .read(QuotaServiceGrpc.getListUsageMethod(), quotas::listUsage);
    }
}
