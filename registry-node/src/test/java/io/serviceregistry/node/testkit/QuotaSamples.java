package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.quota.NamespaceUsage;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.core.state.StateImage;
import java.util.List;
import java.util.SplittableRandom;
import org.pcollections.TreePMap;

/** Commands and state of the quota domain, with every field set. */
public final class QuotaSamples {
    public static final List<Command> COMMANDS =
            List.of(new SetDataLimit(7, 192 << 20), new SetQuota("team-a", 5_000, 16 << 20));

    public static final QuotaImage IMAGE = QuotaImage.of(TreePMap.<String, Quota>empty()
            .plus(Quota.CLUSTER, Quota.of(Quota.CLUSTER, 0, 192 << 20, NamespaceUsage.NONE))
            .plus("team-a", Quota.of("team-a", 5_000, 16 << 20, new NamespaceUsage(5_001, 0))));

    private QuotaSamples() {}

    /** Returns a command whose limit is close to the current usage, so that later writes meet both the limit and its reserve. */
    static Command randomCommand(SplittableRandom random, long term, StateImage image) {
        long margin = random.nextLong(4_000) - 500;
        if (random.nextBoolean()) {
            return new SetDataLimit(
                    term, random.nextInt(3) == 0 ? 1 << 30 : image.quotas().bytes() + margin);
        }
        NamespaceUsage usage = image.quotas().usageOf("default");
        return new SetQuota(
                "default",
                random.nextBoolean() ? 0 : usage.instances() + random.nextInt(3),
                random.nextBoolean() ? 0 : usage.bytes() + margin);
    }
}
