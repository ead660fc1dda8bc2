package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ApplyListener;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.testkit.ManualStateVerifier;
import java.util.ArrayList;
import java.util.List;

/** The applied state of a replica, with a record of what its subscribers are told. */
final class ReplicaStateFixture implements ApplyListener {
    final ViewPublisher views =
            new ViewPublisher(new CatalogView(new RegistryState(StateImage.empty()).image()), Runnable::run);
    final ManualStateVerifier verifier = ManualStateVerifier.alwaysVerified();
    final LogApplier applier = new LogApplier(views, this, verifier, FeatureLevel.NEWEST);
    final List<String> leaders = new ArrayList<>();
    final List<Integer> batchSizes = new ArrayList<>();
    final ReplicaConsensusView consensus;
    Runnable afterChange = () -> {};

    ReplicaStateFixture(FollowedCluster cluster, VoterTracker voters) {
        consensus = new ReplicaConsensusView(ScriptedVoters.REPLICA, cluster, voters, views, applier);
    }

    StateImage image() {
        return views.current().image();
    }

    @Override
    public void onChanges(List<ChangeSet> changes) {
        batchSizes.add(changes.size());
        afterChange.run();
    }

    @Override
    public void onRestore(CatalogView view) {
        afterChange.run();
    }

    @Override
    public void onLeaderChange(String leaderId) {
        leaders.add(leaderId);
    }

    @Override
    public void onLeaderReady() {}
}
