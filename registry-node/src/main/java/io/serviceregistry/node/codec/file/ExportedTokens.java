package io.serviceregistry.node.codec.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.RemoteRecord;
import java.util.HexFormat;
import org.pcollections.TreePMap;

/** Replaces the tokens of remote clusters in a log export with their hashes, from which a checker can still tell whether a token changed. */
final class ExportedTokens {
    private ExportedTokens() {}

    static Entry hashed(Entry entry) {
        Entry.Builder copy = entry.toBuilder();
        for (int i = 0; i < entry.getCommandsCount(); i++) {
            RemoteRecord remote = entry.getCommands(i).getSetRemote();
            if (remote.hasToken()) {
                copy.getCommandsBuilder(i).getSetRemoteBuilder().setToken(hash(remote.getToken()));
            }
        }
        return copy.build();
    }

    /** Returns the state with hashed tokens, and with the digest of that state. */
    static StateImage hashed(StateImage state) {
        TreePMap<String, RemoteCluster> remotes = TreePMap.empty();
        for (RemoteCluster remote : state.federation().remotes()) {
            remotes = remotes.plus(remote.name(), remote.withToken(hash(remote.token())));
        }
        return remotes.isEmpty()
                ? state
                : new RegistryState(state.withFederation(FederationImage.of(remotes)
                                .withAdopted(state.federation().adopted())))
                        .image();
    }

    private static String hash(String token) {
        return token.isEmpty()
                ? ""
                : "sha256:"
                        + HexFormat.of().formatHex(ChecksummedFormat.sha256().digest(token.getBytes(UTF_8)));
    }
}
