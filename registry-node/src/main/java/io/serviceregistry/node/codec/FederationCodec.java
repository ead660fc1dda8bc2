package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import io.serviceregistry.node.core.federation.AdoptedNamespace;
import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.proto.log.v1.AdoptedNamespaceRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.RemoteRecord;

/** Converts the commands and snapshot records of the federation domain to and from protobuf. */
final class FederationCodec {
    private FederationCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(SetRemote.class, (command, out) -> {
            RemoteRecord.Builder proto = toProto(command.remote());
            out.setSetRemote(command.keepToken() ? proto.clearToken() : proto);
        });
        formats.decoder(
                CommandCase.SET_REMOTE,
                LoggedCommand::getSetRemote,
                proto -> new SetRemote(settings(proto), !proto.hasToken()));
        formats.encoder(
                RemoveRemote.class,
                (command, out) -> out.getRemoveRemoteBuilder().setName(text(command.name(), "name")));
        formats.decoder(
                CommandCase.REMOVE_REMOTE, LoggedCommand::getRemoveRemote, proto -> new RemoveRemote(proto.getName()));
        formats.encoder(ConfirmHomes.class, (command, out) -> {
            var proto = out.getConfirmHomesBuilder().setRemote(text(command.remote(), "remote"));
            command.adoptedNamespaces().forEach(name -> proto.addAdoptedNamespaces(text(name, "adoptedNamespaces")));
            command.uncertainNamespaces()
                    .forEach(name -> proto.addUncertainNamespaces(text(name, "uncertainNamespaces")));
        });
        formats.decoder(
                CommandCase.CONFIRM_HOMES,
                LoggedCommand::getConfirmHomes,
                proto -> new ConfirmHomes(
                        proto.getRemote(), proto.getAdoptedNamespacesList(), proto.getUncertainNamespacesList()));
    }

    static RemoteRecord.Builder toProto(RemoteCluster remote) {
        RemoteRecord.Builder proto = RemoteRecord.newBuilder()
                .setName(text(remote.name(), "name"))
                .setTls(remote.tls())
                .setCaPem(text(remote.caPem(), "caPem"))
                .setServerName(text(remote.serverName(), "serverName"))
                .setToken(text(remote.token(), "token"))
                .setMaxInstances(remote.maxInstances())
                .setPriority(remote.priority());
        remote.addresses().forEach(address -> proto.addAddresses(text(address, "addresses")));
        remote.namespaces().forEach(namespace -> proto.addNamespaces(text(namespace, "namespaces")));
        remote.homeNamespaces().forEach(namespace -> proto.addHomeNamespaces(text(namespace, "homeNamespaces")));
        return proto;
    }

    static AdoptedNamespaceRecord.Builder toProto(AdoptedNamespace adopted) {
        return AdoptedNamespaceRecord.newBuilder()
                .setNamespace(adopted.namespace())
                .addAllFormerAddresses(adopted.formerAddresses());
    }

    static AdoptedNamespace adopted(AdoptedNamespaceRecord proto) {
        rejectUnknown(proto);
        return new AdoptedNamespace(proto.getNamespace(), proto.getFormerAddressesList());
    }

    /** Decodes a snapshot record, in which the token is always present. */
    static RemoteCluster remote(RemoteRecord proto) {
        rejectUnknown(proto);
        require(proto.hasToken(), proto, "token");
        return settings(proto);
    }

    private static RemoteCluster settings(RemoteRecord proto) {
        return new RemoteCluster(
                proto.getName(),
                proto.getAddressesList(),
                proto.getTls(),
                proto.getCaPem(),
                proto.getServerName(),
                proto.getToken(),
                proto.getNamespacesList(),
                proto.getHomeNamespacesList(),
                proto.getMaxInstances(),
                proto.getPriority());
    }
}
