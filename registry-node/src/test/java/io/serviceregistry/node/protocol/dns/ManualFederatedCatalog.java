package io.serviceregistry.node.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogOrigin;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.api.view.FederatedCatalog;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeFeed;
import io.serviceregistry.node.feed.ChangeLogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.ChangeSubscription;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** A federated catalog whose mirrors are state machines that the test changes directly. */
final class ManualFederatedCatalog implements FederatedCatalog {
    /** A mirror that is fresh and synchronized until the test says otherwise. */
    final class Mirror implements CatalogReadSource {
        boolean stale;
        boolean synced = true;
        private final String name;
        private StateMachineDriver remote = StateMachineDriver.started();
        private final ChangeFeed feed = new ChangeFeed(() -> new CatalogView(remote.image()));

        private Mirror(String name) {
            this.name = name;
        }

        Mirror register(InstanceSpec.Builder instance) {
            remote.apply(Fixtures.register(instance.build()));
            feed.reset();
            return this;
        }

        Mirror wipe() {
            remote = StateMachineDriver.started();
            feed.reset();
            return this;
        }

        private AuthorizedReadView viewFor(AuthorizedReadView from) {
            return new AuthorizedReadView(
                    new CatalogView(remote.image()).withAccessOf(from.view()),
                    OptionalLong.of(stale ? 60_000 : 7_000),
                    from.permissions(),
                    new CatalogOrigin(name, name, stale));
        }

        @Override
        public CompletableFuture<AuthorizedReadView> view(
                ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
            assertThat(read).isEqualTo(ReadConsistencyParameters.LOCAL);
            if (!synced) {
                throw new NotServingException(NotServingException.Reason.NOT_READY, "not synchronized");
            }
            return local.view(caller, read, needs).thenApply(this::viewFor);
        }

        @Override
        public CompletableFuture<AuthorizedReadView> viewToWrite(
                ApiCaller caller, ReadConsistencyParameters read, RequiredPermission... needs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ChangeSubscription subscribe(ChangeSubscriber subscriber, Executor executor) {
            return feed.subscribe(subscriber, executor);
        }

        @Override
        public ChangeLogView history() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public Runnable onAvailabilityChange(Runnable listener) {
            return () -> {};
        }
    }

    String home = "";
    private final CatalogReadSource local;
    private final Map<String, Mirror> mirrors = new LinkedHashMap<>();

    ManualFederatedCatalog(CatalogReadSource local) {
        this.local = local;
    }

    /** Adds a mirror at the end of the failover order. */
    Mirror add(String name) {
        return mirrors.computeIfAbsent(name, Mirror::new);
    }

    @Override
    public List<String> remotes(String namespace) {
        return List.copyOf(mirrors.keySet());
    }

    @Override
    public CatalogReadSource catalog(String cluster, String namespace) {
        Mirror mirror = mirrors.get(cluster.isEmpty() ? home : cluster);
        return mirror == null ? local : mirror;
    }

    @Override
    public CompletableFuture<FailoverCandidates> candidates(
            ApiCaller caller, String namespace, RequiredPermission... needs) {
        return local.view(caller, ReadConsistencyParameters.LOCAL, needs)
                .thenApply(from -> new FailoverCandidates(
                        Stream.concat(
                                        Stream.of(from),
                                        mirrors.values().stream()
                                                .filter(mirror -> mirror.synced)
                                                .map(mirror -> mirror.viewFor(from)))
                                .toList(),
                        Long.MAX_VALUE));
    }

    @Override
    public Runnable onMirrorsChange(Runnable listener) {
        return () -> {};
    }
}
