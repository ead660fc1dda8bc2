package io.serviceregistry.node.core.federation.state;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.federation.AdoptedNamespace;
import io.serviceregistry.node.core.federation.FederationChange;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * The federation domain: stores the remote clusters, and rejects every command for a namespace whose home is one of them.
 *
 * <p>A namespace has at most one home, and gets one only while it is unused. So this cluster never stores data that no request can reach.
 */
public final class FederationDomain implements Domain {
    /** Maximum number of remote clusters. All nodes must enforce the same limit, so changing it requires a new feature level. */
    static final int MAX_REMOTES = 16;

    private static final int REMOTE = 25;
    private static final int ADOPTED = 26;

    private final FingerprintedMap<String, RemoteCluster> remotes;
    private final FingerprintedMap<String, AdoptedNamespace> adopted;
    private final Supplier<Predicate<String>> usedNamespaces;
    private final ApplyContext context;
    private FederationImage image;
    private boolean changed;
    private Runnable onChange = () -> {};

    /** Creates the domain. {@code usedNamespaces} returns a test for the namespaces in which other domains currently store data. */
    public FederationDomain(ApplyContext context, FederationImage image, Supplier<Predicate<String>> usedNamespaces) {
        this.remotes = new FingerprintedMap<>(REMOTE, image.byName());
        this.usedNamespaces = usedNamespaces;
        this.image = image;
        this.context = context;
        this.adopted = new FingerprintedMap<>(ADOPTED, image.adopted());
    }

    /** Sets the listener for changes of the remotes. It runs within the same command. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(SetRemote.class, this::set);
        handlers.add(RemoveRemote.class, this::remove);
        handlers.setPrecondition(this::checkHome);
    }

    /** Makes a remote the home of each of the namespaces that is unused and has no other remote as its home. */
    public void handOver(String name, List<String> namespaces) {
        RemoteCluster stored = remotes.find(name);
        if (stored == null) {
            return;
        }
        Predicate<String> used = usedNamespaces.get();
        RemoteCluster remote = stored;
        for (String namespace : TreePSet.from(namespaces)) {
            if (image.homeOf(namespace).isEmpty()
                    && !used.test(namespace)
                    && remote.homeNamespaces().size() < RemoteCluster.MAX_HOMES) {
                remote = remote.withHome(namespace);
            }
        }
        if (!remote.equals(stored)) {
            remotes.put(name, remote);
            changed();
        }
    }

    private @Nullable RejectionReason checkHome(Command command) {
        RequiredPermission permission = image.hasHomes() ? command.requiredPermission() : null;
        return permission != null
                        && image.homeOf(permission.scope().namespace()).isPresent()
                ? RejectionReason.WRONG_CLUSTER
                : null;
    }

    private CommandOutcome set(SetRemote command) {
        RemoteCluster previous = remotes.find(command.remote().name());
        RemoteCluster remote = command.resolve(image).orElse(null);
        if (remote == null) {
            return CommandOutcome.rejected(RejectionReason.INVALID_FIELD);
        }
        if (previous == null && remotes.size() >= MAX_REMOTES) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_REMOTES, MAX_REMOTES);
        }
        int conflict = firstHomeInUse(remote);
        if (conflict >= 0) {
            return new CommandOutcome.Rejected(RejectionReason.NAMESPACE_IN_USE, conflict);
        }
        if (!remote.equals(previous)) {
            remotes.put(remote.name(), remote);
            changed();
        }
        return CommandOutcome.DONE;
    }

    /** Returns the index of the first home namespace that has another home or local data, or -1 if there is none. */
    private int firstHomeInUse(RemoteCluster remote) {
        List<String> namespaces = remote.homeNamespaces();
        if (namespaces.isEmpty()) {
            return -1;
        }
        Predicate<String> used = usedNamespaces.get();
        for (int i = 0; i < namespaces.size(); i++) {
            RemoteCluster home = image.homes().get(namespaces.get(i));
            if (home == null ? used.test(namespaces.get(i)) : !home.name().equals(remote.name())) {
                return i;
            }
        }
        return -1;
    }

    private CommandOutcome remove(RemoveRemote command) {
        if (remotes.find(command.name()) == null) {
            return CommandOutcome.rejected(RejectionReason.UNKNOWN_CLUSTER);
        }
        remotes.remove(command.name());
        changed();
        return CommandOutcome.DONE;
    }

    private void changed() {
        FederationImage next = FederationImage.of(remotes.map());
        if (context.featureLevel() >= FeatureLevel.REPEATABLE_RECOVERY) {
            recordMoves(next);
        }
        image = next.withAdopted(adopted.map());
        changed = true;
        onChange.run();
    }

    /** A record stays until its namespace returns to the former home, which must also learn of a move through this cluster to a third. */
    private void recordMoves(FederationImage next) {
        for (AdoptedNamespace known : image.adopted().values()) {
            RemoteCluster home = next.homes().get(known.namespace());
            if (home != null && known.cameFrom(home.addresses())) {
                adopted.remove(known.namespace());
            }
        }
        image.homes().forEach((namespace, former) -> {
            boolean again = adopted.find(namespace) != null;
            if (next.homeOf(namespace).isEmpty() && (again || adopted.size() < FederationImage.MAX_ADOPTED)) {
                adopted.put(namespace, new AdoptedNamespace(namespace, again ? List.of() : former.addresses()));
            }
        });
    }

    @Override
    public void collectChanges(LoggedCommand command, List<Change> changes) {
        if (changed) {
            changed = false;
            changes.add(new FederationChange());
        }
    }

    public FederationImage image() {
        return image;
    }

    @Override
    public long digest() {
        return remotes.sum() + adopted.sum();
    }
}
