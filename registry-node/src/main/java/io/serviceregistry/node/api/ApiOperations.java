package io.serviceregistry.node.api;

import io.serviceregistry.node.api.federation.FederationOperations;
import io.serviceregistry.node.api.operation.BackupOperations;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.GrantOperations;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.operation.MembershipOperations;
import io.serviceregistry.node.api.operation.NamespaceDeleter;
import io.serviceregistry.node.api.operation.NamespaceLister;
import io.serviceregistry.node.api.operation.OverrideOperations;
import io.serviceregistry.node.api.operation.QuotaOperations;
import io.serviceregistry.node.api.operation.RecentChangesReader;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.RemoteLister;
import io.serviceregistry.node.api.operation.RemoteOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.StatusOperations;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.operation.TrafficExplainer;
import io.serviceregistry.node.api.operation.TrafficOperations;
import io.serviceregistry.node.api.operation.WatchOperations;

/** All API operations of a node. Its protocol servers share one instance. */
public record ApiOperations(
        RegistrationOperations registrations,
        DiscoveryOperations discovery,
        WatchOperations watches,
        ConsumerLister consumers,
        StatusOperations status,
        MembershipOperations membership,
        OverrideOperations overrides,
        StatusOverrideLister overrideLister,
        TrafficOperations traffic,
        BackupOperations backups,
        NamespaceLister namespaces,
        NamespaceDeleter namespaceDeleter,
        QuotaOperations quotas,
        RecentChangesReader pastChanges,
        GrantOperations granting,
        ServiceHistoryReader history,
        TrafficExplainer explainer,
        LockOperations locks,
        KeyValueOperations keys,
        RemoteOperations remotes,
        RemoteLister remoteLister,
        FederationOperations federation) {}
